using System.Text.Json.Nodes;
using Orchestrator.Cli.Client;
using Orchestrator.Server.Import;
using Orchestrator.Server.Import.Plans;
using Orchestrator.Server.Import.Sources;
using Orchestrator.Tests.Unit.Cli.Commands;

namespace Orchestrator.Tests.Unit.Server.Import;

public sealed class ImportCommandTests : IAsyncLifetime
{
    private const string Stopped = """{"ID": "s1", "Version": {"Index": 9}, "Spec": {"Labels": {"orch.import.stopped": "true"}}}""";

    private readonly string folder = Directory.CreateTempSubdirectory("orch-import-").FullName;
    private FakeEngine orch = null!, docker = null!;

    public async ValueTask InitializeAsync()
    {
        (orch, docker) = (await FakeEngine.StartAsync(), await FakeEngine.StartAsync());
        orch.On("GET /version", """{"Platform": {"Name": "orch"}}""").On("GET /swarm", """{"ID": "cluster"}""")
            .On("GET /orch/volumes", "[]").On("POST /orch/stacks/orch-import/preview", "{}");
        docker.On("GET /info", """{"Swarm": {"NodeID": "n1", "ControlAvailable": true}}""").On("GET /swarm", """{"ID": "swarm"}""")
            .On("GET /services/s1", Stopped).On("POST /services/s1/update", "{}");
        foreach (var list in (string[])["nodes", "services", "tasks", "networks", "secrets", "configs", "orch/storage"])
        {
            orch.On($"GET /{list}", "[]");
            docker.On($"GET /{list}", "[]");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await orch.DisposeAsync();
        await docker.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }

    [Fact]
    public async Task Wrong_flags_are_named_together()
    {
        var result = await RunAsync("--back", "--finish", "--map", "a");

        Assert.Equal(
            (125, "--back and --finish are mutually exclusive\n--map needs --from\ninvalid value 'a' for --map: write HOST=NODE\n"),
            (result.Code, result.Error));
    }

    [Fact]
    public async Task Without_a_confirmation_the_plan_is_shown_and_nothing_is_changed()
    {
        docker.On("GET /configs", """[{"ID": "c", "Spec": {"Name": "page\u001b[2J", "Data": "AA=="}}]""");

        var result = await RunAsync("--from", docker.Socket);

        Assert.Equal(1, result.Code);
        Assert.Contains("configs: page", result.Out, StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', result.Out);
        Assert.Equal(["POST /orch/stacks/orch-import/preview"], Writes(orch).Concat(Writes(docker)));
        Assert.Null(Stored());
    }

    [Fact]
    public async Task Dockers_daemon_is_refused_as_the_target()
    {
        orch.On("GET /version", """{"Platform": {"Name": ""}}""");

        Assert.Contains("is not orch", (await RunAsync("--from", docker.Socket)).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_way_back_from_an_interrupted_stop_restores_the_spec_and_removes_the_objects()
    {
        Store(ImportPhase.Stopping);

        Assert.Equal(0, (await RunAsync("--back")).Code);
        Assert.Contains(("POST /services/s1/update?version=9", """{"Name":"web"}"""), docker.Calls);
        Assert.Contains("DELETE /secrets/key", Writes(orch));
        Assert.Null(Stored());
    }

    [Fact]
    public async Task A_volume_that_the_cluster_has_lost_does_not_overwrite_dockers()
    {
        Store(ImportPhase.Running, new VolumeTransfer("n1", "data", "node", "data", IsOwned: true));

        var result = await RunAsync("--back", "--yes");

        Assert.Contains("volume data cannot be copied back", result.Error, StringComparison.Ordinal);
        Assert.Empty(Writes(docker));
        Assert.Equal(ImportPhase.Running, Stored()!.Phase);
    }

    [Fact]
    public async Task Docker_is_started_without_the_cluster_only_if_the_writes_are_discarded()
    {
        Store(ImportPhase.Running);
        orch.On("GET /swarm", """{"message": "no leader"}""", 503).On("GET /services", """{"message": "no leader"}""", 503);

        await RunAsync("--back", "--yes");
        Assert.Empty(Writes(docker));

        var error = (await RunAsync("--back", "--yes", "--discard-writes")).Error;
        Assert.DoesNotContain("stopped on both sides", error, StringComparison.Ordinal);
        Assert.Distinct(error.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.Contains(("POST /services/s1/update?version=9", """{"Name":"web"}"""), docker.Calls);
        Assert.True(Stored() is { Phase: ImportPhase.Returning, DiscardsWrites: true });
    }

    [Fact]
    public async Task A_way_back_that_fails_after_the_stop_starts_the_services_here_again()
    {
        const string web = """{"ID": "w", "Version": {"Index": 1}, "Spec": {"Name": "web", "Mode": {"Replicated": {"Replicas": 3}}}}""";
        Store(ImportPhase.Running);
        orch.On("GET /services", $"[{web}]").On("GET /services/w", web).On("POST /services/w/update", "{}")
            .On("GET /tasks", """{"message": "no leader"}""", 503);

        Assert.Equal(1, (await RunAsync("--back", "--yes")).Code);

        var updates = orch.Calls.Where(call => call.Call.StartsWith("POST /services/w/", StringComparison.Ordinal));
        Assert.Equal([0, 3], updates.Select(call => (int)JsonNode.Parse(call.Body)!["Mode"]!["Replicated"]!["Replicas"]!));
        Assert.Empty(Writes(docker));
        Assert.Equal(ImportPhase.Running, Stored()!.Phase);
    }

    [Fact]
    public async Task Only_a_complete_import_can_be_finished()
    {
        Store(ImportPhase.Stopping);
        Assert.Equal(1, (await RunAsync("--finish", "--yes")).Code);
        Assert.Empty(Writes(docker));

        Store(ImportPhase.Running);
        Assert.Equal(0, (await RunAsync("--finish", "--yes")).Code);
        Assert.Equal(["DELETE /services/s1"], Writes(docker));
        Assert.Null(Stored());
    }

    [Theory]
    [InlineData("tcp://192.0.2.1:2375", "", true)]
    [InlineData("tcp://192.0.2.1:2375", "1", false)]
    [InlineData("tcp://192.0.2.1:2376", "", false)]
    public void Only_Dockers_plain_port_is_reached_without_TLS(string from, string verify, bool isPlain) => Assert.Equal(
        isPlain, DockerHosts.Resolve(from, null, new Dictionary<string, string> { ["DOCKER_TLS_VERIFY"] = verify }).Tcp!.IsPlain);

    [Fact]
    public void The_certificates_of_the_managers_context_serve_the_other_hosts()
    {
        var manager = new EngineAddress("", "a context") { Tcp = new("192.0.2.1", 2376, new("/old/ca", "/old/cert", "/old/key")) };
        Assert.Equal(manager.Tcp.Files, DockerHosts.Resolve("tcp://192.0.2.2:2376", manager, new Dictionary<string, string>()).Tcp!.Files);
    }

    private static IEnumerable<string> Writes(FakeEngine engine) =>
        engine.Calls.Select(call => call.Call).Where(call => !call.StartsWith("GET ", StringComparison.Ordinal));

    private Task<CliResult> RunAsync(params string[] flags) =>
        Run.OrchAsync(["--config", folder, "-H", orch.Socket, "swarm", "import", .. flags]);

    private ImportRecord? Stored()
    {
        using var file = new ImportRecordFile(folder);
        return file.Read();
    }

    private void Store(ImportPhase phase, params VolumeTransfer[] volumes)
    {
        using var file = new ImportRecordFile(folder);
        file.Write(new()
        {
            Id = "1", Cluster = "cluster", From = docker.Socket, Phase = phase, Addresses = new Dictionary<string, string>(),
            HelperHosts = [], Workloads = [new("s1", "web", """{"Name":"web"}""", [])], Volumes = volumes, Labels = [],
            Objects = ["/secrets/key"], Services = [new("web", "{}", WasRunning: true)],
        });
    }
}
