namespace Orchestrator.Tests.Integration.Registries;

/// <summary><c>orch manifest</c> and <c>orch search</c>, against Debian's registry.</summary>
public sealed class ManifestListTests
{
    [Fact]
    public async Task A_list_of_manifests_is_made_described_and_pushed_and_the_image_is_pulled_by_it()
    {
        await using var host = await CliHost.StartAsync();
        await using var registry = await RegistryServer.StartAsync(host: host);
        var config = new Dictionary<string, string>
        {
            ["ORCH_HOST"] = $"unix://{host.Socket}", ["DOCKER_CONFIG"] = Path.Combine(host.Root, "client"),
        };
        async Task<string> Do(params string[] words) =>
            (await Shell.RunAsync(OrchBinary.Path, words, environment: config)).Succeeded().Output;

        var (image, list) = ($"{registry.Address}/team/box:amd64", $"{registry.Address}/shop/box:1");
        await Do("tag", "busybox", image);
        await Do("push", image);
        await Do("manifest", "create", list, image);
        await Do("manifest", "annotate", list, image, "--variant", "v1");
        var digest = (await Do("manifest", "push", "--purge", list)).Trim();
        var pushed = await Do("manifest", "inspect", list);
        Assert.Contains("\"mediaType\": \"application/vnd.oci.image.index.v1+json\"", pushed, StringComparison.Ordinal);
        Assert.Contains("\"variant\": \"v1\"", pushed, StringComparison.Ordinal);
        Assert.Contains(digest, await Do("pull", list), StringComparison.Ordinal);

        var found = await Shell.RunAsync(OrchBinary.Path, ["search", $"{registry.Address}/box"], environment: config);
        Assert.Contains("has no search service", found.Error, StringComparison.Ordinal);
    }
}
