namespace Orchestrator.Tests.Integration.Registries;

/// <summary>Images of services from a registry that wants a password, with docker's client and ours.</summary>
public sealed class ServiceTests : IAsyncLifetime
{
    private OrchHost host = null!;
    private RegistryServer registry = null!;

    private string Box => $"{registry.Address}/team/box:1";

    public async ValueTask InitializeAsync()
    {
        host = await CliHost.StartAsync();
        registry = await RegistryServer.StartAsync(isGuarded: true, host: host);
    }

    public async ValueTask DisposeAsync()
    {
        if (registry is not null)
            await registry.DisposeAsync();
        if (host is not null)
            await host.DisposeAsync();
    }

    [Theory]
    [InlineData("docker")]
    [InlineData("orch")]
    public async Task A_task_whose_image_is_missing_gets_it_with_its_services_credentials(string client)
    {
        if (client == "docker")
            StockClient.Require();
        Assert.Contains(
            "Login Succeeded", (await RunAsync(client, RegistryServer.Password, "login", "-u", "ann", "--password-stdin", registry.Address))
                .Succeeded().Output, StringComparison.Ordinal);
        (await RunAsync(client, null, "tag", "busybox", Box)).Succeeded();
        (await RunAsync(client, null, "push", Box)).Succeeded();
        (await RunAsync(client, null, "rmi", Box)).Succeeded();

        (await RunAsync(client, null, "service", "create", "-d", "--name", "web", "--restart-delay", "100ms", Box, "sleep", "1000"))
            .Succeeded();
        // The docker CLI sends its login only with the flag.
        var expected = client == "orch" ? "Running " : $"registry {registry.Address} answered unauthorized: authentication required";
        await Shell.EventuallyAsync(
            expected, () => host.OrchAsync("service", "ps", "--no-trunc", "web"),
            r => r.Output.Contains(expected, StringComparison.Ordinal));
        (await RunAsync(client, null, "service", "update", "-d", "--with-registry-auth", "--image", Box, "web")).Succeeded();
        await RunsAsync("web");

        var service = await host.GetAsync("/services/web");
        Assert.Matches(@"/team/box:1@sha256:[0-9a-f]{64}$",
            service.GetProperty("Spec").GetProperty("TaskTemplate").GetProperty("ContainerSpec").GetProperty("Image").GetString());
        foreach (var path in new[] { "/services/web", "/services", "/tasks", "/secrets" })
            Assert.DoesNotContain(RegistryServer.Password, (await host.GetAsync(path)).ToString(), StringComparison.Ordinal);

        // The credentials are the cluster's: they outlive the daemon, and the image is here.
        (await host.OrchAsync("service", "scale", "-d", "web=0")).Succeeded();
        await Shell.EventuallyAsync("no container", () => host.OrchAsync("ps", "-aq"), r => r.Output.Length == 0);
        (await host.OrchAsync("image", "prune", "-af")).Succeeded();
        await host.KillDaemonAsync();
        await host.StartDaemonAsync();
        await Shell.EventuallyAsync("a manager", () => host.OrchAsync("service", "scale", "-d", "web=1"), r => r.ExitCode == 0);
        await RunsAsync("web");
    }

    [Fact]
    public async Task A_stack_takes_its_images_from_where_this_person_is_logged_in()
    {
        (await RunAsync("orch", RegistryServer.Password, "login", "-u", "ann", "--password-stdin", registry.Address)).Succeeded();
        (await RunAsync("orch", null, "tag", "busybox", Box)).Succeeded();
        (await RunAsync("orch", null, "push", "-q", Box)).Succeeded();
        (await RunAsync("orch", null, "rmi", Box)).Succeeded();
        var file = await CliHost.WriteAsync(host, "s.yml",
            $"services:\n  a:\n    image: {Box}\n    command: sleep 1000\n  own:\n    image: busybox\n    command: sleep 1000\n");
        (await RunAsync("orch", null, "stack", "deploy", "-q", "--with-registry-auth", "-c", file, "s")).Succeeded();
        Assert.Contains("2 services",
            (await RunAsync("orch", null, "stack", "deploy", "--resolve-image", "changed", "-c", file, "s")).Succeeded().Output,
            StringComparison.Ordinal);
        Assert.StartsWith("busybox:latest@sha256:", (await host.GetAsync("/services/s_own")).GetProperty("Spec").GetProperty("TaskTemplate")
            .GetProperty("ContainerSpec").GetProperty("Image").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_login_stays_with_its_registry_and_comes_back_with_a_rollback()
    {
        await using var second = await RegistryServer.StartAsync(isGuarded: true, host: host);
        (await RunAsync("orch", RegistryServer.Password, "login", "-u", "ann", "--password-stdin", registry.Address)).Succeeded();
        await OrchAsync("tag", "busybox", Box);
        await OrchAsync("push", "-q", Box);
        await OrchAsync("rmi", Box, "busybox");
        await OrchAsync("service", "create", "-d", "--name", "web", "--replicas", "0", "--restart-delay", "100ms", "--with-registry-auth",
            Box, "sleep", "1000");

        // The second registry would accept the first one's password.
        await MoveAsync("may require 'login'");
        await OrchAsync("service", "rollback", "-d", "web");
        await File.WriteAllTextAsync(
            Path.Combine(host.Root, "config", "config.json"),
            $$"""{"auths": {"{{second.Address}}": {"username": "bob", "password": "other"} } }""", TestContext.Current.CancellationToken);
        await MoveAsync("access denied to bob", "--with-registry-auth");
        await OrchAsync("service", "rollback", "-d", "web");
        await OrchAsync("service", "scale", "-d", "web=1");

        await RunsAsync("web");

        async Task OrchAsync(params string[] arguments) => (await RunAsync("orch", null, arguments)).Succeeded();

        async Task MoveAsync(string error, params string[] flags)
        {
            await OrchAsync(
                ["service", "update", "-d", "--no-resolve-image", "--replicas", "1", "--image", $"{second.Address}/box:2", .. flags, "web"]);
            await Shell.EventuallyAsync(
                error, () => host.OrchAsync("service", "ps", "--no-trunc", "web"), r => r.Output.Contains(error, StringComparison.Ordinal));
        }
    }

    private Task RunsAsync(string service) =>
        Shell.EventuallyAsync($"a running {service}",
            () => host.OrchAsync("service", "ps", "--format", "{{.CurrentState}}", "--filter", "desired-state=running", service),
            r => r.Output.Contains("Running ", StringComparison.Ordinal));

    /// <summary>With a configuration of the test's own: this machine's user keeps his.</summary>
    private Task<ShellResult> RunAsync(string client, string? input, params string[] arguments) => Shell.RunAsync(
        host.Client(client)[0], [.. host.Client(client)[1..], .. arguments], input,
        new Dictionary<string, string> { ["DOCKER_CONFIG"] = Path.Combine(host.Root, "config") });
}
