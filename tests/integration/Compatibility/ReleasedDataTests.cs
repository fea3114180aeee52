namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>Data of released versions opens with all its content. The expected values are those in <c>make-fixtures</c>.</summary>
public sealed class ReleasedDataTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    public static TheoryData<string> DataRoots => ReleasedFixture.Versions(ReleasedFixture.DataRoot);

    public static TheoryData<string> Backups => ReleasedFixture.Versions(ReleasedFixture.Backup);

    [Theory]
    [MemberData(nameof(DataRoots))]
    public async Task A_released_data_root_opens_with_all_its_content(string version)
    {
        var fixture = new ReleasedFixture(version);
        await using var host = await fixture.StartHostAsync();

        await AssertEngineAsync(host, fixture);
        await AssertClusterAsync(host, fixture);
        await AssertTasksAsync(host);
        var page = await Shell.EventuallyAsync(
            "the published port", () => host.FetchInsideAsync($"http://{ReleasedFixture.Address}:8080/"), r => r.ExitCode == 0, Timeout);
        Assert.Equal("from the volume\n", page.Output);
        Assert.False(Directory.Exists($"{host.Root}/data/unreadable"), host.DaemonLog);
    }

    [Theory]
    [MemberData(nameof(Backups))]
    public async Task A_released_backup_is_restored_with_all_its_content(string version)
    {
        var fixture = new ReleasedFixture(version);
        await using var host = await ReleasedFixture.StartEmptyHostAsync();
        await RunAsync(host, "load", "--input", fixture.At(ReleasedFixture.Image)); // a backup has no images
        await File.WriteAllTextAsync($"{host.Root}/passphrase", ReleasedFixture.Passphrase);

        await RunAsync(
            host, "swarm", "restore", "--passphrase-file", $"{host.Root}/passphrase", "--advertise-addr", ReleasedFixture.Address,
            fixture.At(ReleasedFixture.Backup));

        await AssertClusterAsync(host, fixture);
        await AssertTasksAsync(host);
    }

    private static async Task AssertEngineAsync(OrchHost host, ReleasedFixture fixture)
    {
        Assert.Equal(
            $"{fixture.Id("image")} [fixture:1] image",
            await InspectAsync(host, "image", "fixture:1", ".Id", ".RepoTags", ".Config.Labels.kind"));
        Assert.Equal("local volume", await InspectAsync(host, "volume", "pages", ".Driver", ".Labels.kind"));
        Assert.Equal(
            $"{fixture.Id("bridge")} bridge 172.29.7.0/24 network",
            await InspectAsync(host, "network", "private", ".Id", ".Driver", "(index .IPAM.Config 0).Subnet", ".Labels.kind"));
        Assert.Equal(
            $"{fixture.Id("container")} {fixture.Id("image")} exited 3 container private",
            await InspectAsync(
                host, "container", "writer", ".Id", ".Image", ".State.Status", ".State.ExitCode", ".Config.Labels.kind",
                ".HostConfig.NetworkMode"));
        Assert.Contains("COLOUR=green", await InspectAsync(host, "container", "writer", ".Config.Env"), StringComparison.Ordinal);
        Assert.Equal("to the log", await RunAsync(host, "logs", "writer"));
        Assert.Contains("D /etc/deleted", (await RunAsync(host, "diff", "writer")).Split('\n'));
        Assert.Equal("from the volume\n", await CopyAsync(host, "writer:/pages/index.html"));

        await RunAsync(host, "start", "writer");
        Assert.Equal("3", await RunAsync(host, "wait", "writer"));
        Assert.Equal("from the container\nfrom the container\n", await CopyAsync(host, "writer:/written"));
    }

    private static async Task AssertClusterAsync(OrchHost host, ReleasedFixture fixture)
    {
        await Shell.EventuallyAsync("a leader", () => host.OrchAsync("node", "ls"), r => r.ExitCode == 0, Timeout);
        var swarm = await host.GetAsync("/swarm");
        Assert.Equal(fixture.Id("cluster"), swarm.GetProperty("ID").GetString());
        Assert.Equal(fixture.Id("token"), swarm.GetProperty("JoinTokens").GetProperty("Worker").GetString());
        Assert.Equal(7, swarm.GetProperty("Spec").GetProperty("Orchestration").GetProperty("TaskHistoryRetentionLimit").GetInt32());
        Assert.Equal(
            $$"""{{fixture.Id("node")}} manager {"disk":"ssd","zone":"north"}""",
            await InspectAsync(host, "node", "self", ".ID", ".Spec.Role", "json .Spec.Labels"));
        Assert.Equal($"{fixture.Id("secret")} secret", await InspectAsync(host, "secret", "password", ".ID", ".Spec.Labels.kind"));
        Assert.Equal($"{fixture.Id("config")} config", await InspectAsync(host, "config", "settings", ".ID", ".Spec.Labels.kind"));
        Assert.Equal(
            $"{fixture.Id("overlay")} overlay 10.77.0.0/24",
            await InspectAsync(host, "network", "shop_back", ".Id", ".Driver", "(index .IPAM.Config 0).Subnet"));
        Assert.Equal("shop 2", await RunAsync(host, "stack", "ls", "--format", "{{.Name}} {{.Services}}"));
        Assert.Equal(
            $"{fixture.Id("service")} front [GREETING=welcome] [GREETING=hello] completed 8080",
            await InspectAsync(
                host, "service", "shop_web", ".ID", ".Spec.Labels.tier", ".Spec.TaskTemplate.ContainerSpec.Env",
                ".PreviousSpec.TaskTemplate.ContainerSpec.Env", ".UpdateStatus.State", "(index .Endpoint.Ports 0).PublishedPort"));
        Assert.Equal(
            "[node.labels.disk==ssd] 67108864 2 3000000000 start-first",
            await InspectAsync(
                host, "service", "shop_web", ".Spec.TaskTemplate.Placement.Constraints", ".Spec.TaskTemplate.Resources.Limits.MemoryBytes",
                ".Spec.UpdateConfig.Parallelism", "json .Spec.UpdateConfig.Delay", ".Spec.UpdateConfig.Order"));
    }

    /// <summary>The services' tasks run again. Only a task can show a secret's data.</summary>
    private static async Task AssertTasksAsync(OrchHost host)
    {
        var running = await Shell.EventuallyAsync(
            "three running tasks", async () => (await RunAsync(host, "ps", "--format", "{{.Names}}")).Split('\n').Order().ToList(),
            names => names.Select(name => name.Split('.')[0]).SequenceEqual(["shop_agent", "shop_web", "shop_web"]), Timeout);
        Assert.Equal(
            "open sesame\ncolour = blue\nfrom the image\nwelcome image",
            await RunAsync(
                host, "exec", running[^1], "/bin/busybox", "sh", "-c",
                "busybox cat /run/secrets/password /etc/settings /etc/motd; echo $GREETING $ORIGIN"));
    }

    private static Task<string> InspectAsync(OrchHost host, string kind, string name, params string[] fields) =>
        RunAsync(host, kind, "inspect", "--format", string.Join(' ', fields.Select(field => "{{" + field + "}}")), name);

    private static async Task<string> CopyAsync(OrchHost host, string source)
    {
        await RunAsync(host, "cp", source, $"{host.Root}/copy");
        return await File.ReadAllTextAsync($"{host.Root}/copy");
    }

    private static async Task<string> RunAsync(OrchHost host, params string[] arguments) =>
        (await host.OrchAsync(arguments)).Succeeded().Output.TrimEnd('\n');
}
