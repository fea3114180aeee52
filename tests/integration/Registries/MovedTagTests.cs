using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Integration.Images;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>A tag that moves in Debian's registry, as a host that has pulled it sees it.</summary>
public sealed class MovedTagTests
{
    private static readonly RegistryAuth Ann = new() { Username = "ann", Password = RegistryServer.Password };

    [Fact]
    public async Task A_tag_is_resolved_by_the_registry_and_the_copy_of_the_host_counts_as_outdated()
    {
        using var builder = await StoreFixture.StartAsync();
        using var host = await StoreFixture.StartAsync();
        var registries = host.Store.Registries;
        string tag;
        await using (var registry = await RegistryServer.StartAsync(isGuarded: true))
        {
            tag = $"{registry.Address}/box:1";
            await builder.LoadAsync(TestImages.Busybox(tag));
            Assert.False(builder.Store.Registries.IsPulledTag(tag));
            await builder.Store.Registries.PushAsync($"{registry.Address}/box", "1", Ann, builder, default);
            await registries.PullAsync(tag, Ann, host, default);
            var first = (await registries.Lookups.DescribeAsync(tag, Ann, default)).Manifest.Digest;

            // Another format gives the same layers another manifest, and so another digest.
            var archive = Path.Combine(builder.Root, "busybox.tar");
            await File.WriteAllBytesAsync(archive, TestImages.Busybox());
            (await Shell.RunAsync("skopeo", ["--insecure-policy", "copy", "--format", "oci", "--dest-compress-format", "zstd",
                "--dest-tls-verify=false", "--dest-creds", $"ann:{RegistryServer.Password}", $"docker-archive:{archive}", $"docker://{tag}"]))
                .Succeeded();

            // A registry that is too slow counts as one that does not respond, so each question may have to be repeated.
            var second = await Shell.EventuallyAsync(
                "the new digest", () => registries.PinAsync(tag, Ann, default), resolved => resolved is { IsOutdated: false });
            Assert.NotEqual(first, second!.Digest);
            await Shell.EventuallyAsync(
                "the host's copy", () => registries.PinAsync(tag, RegistryAuth.Anonymous, default),
                resolved => resolved == new ResolvedTag(first, IsOutdated: true));

            Assert.True(registries.IsPulledTag(tag));
            await Shell.EventuallyAsync("the new image", async () =>
            {
                await registries.RefreshAsync(tag, Ann, default);
                return host.Store.Has($"{tag}@{second.Digest}");
            }, isHere => isHere);
        }

        Assert.True((await registries.PinAsync(tag, Ann, default))!.IsOutdated);
    }
}
