using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class BackupCommandTests : IAsyncLifetime
{
    private readonly string folder = Directory.CreateTempSubdirectory("orch-backup-").FullName;
    private FakeEngine engine = null!;

    public async ValueTask InitializeAsync()
    {
        engine = await FakeEngine.StartAsync();
        engine.On("POST /orch/swarm/backup", "sealed");
    }

    public async ValueTask DisposeAsync()
    {
        await engine.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }

    [Fact]
    public async Task A_backup_is_for_its_owner_alone_and_replaces_the_file_behind_a_link()
    {
        File.WriteAllText(At("old"), "before");
        File.CreateSymbolicLink(At("link"), At("old"));
        Assert.Equal((0, "", ""), await RunAsync("backup", "link"));
        Assert.Equal("sealed", File.ReadAllText(At("old")));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(At("old")));
        Assert.Equal(["link", "old"], Directory.GetFiles(folder).Select(Path.GetFileName).Order(StringComparer.Ordinal));
        Assert.Equal((0, "sealed", ""), await RunAsync("backup", "-"));
        Assert.All(engine.Calls, call => Assert.Equal("""{"Passphrase":"correct horse"}""", call.Body));
    }

    [Fact]
    public async Task Nothing_is_asked_or_written_without_a_secret_and_a_place()
    {
        File.WriteAllText(At("empty"), "\n");
        Assert.Contains("its directory does not exist", (await RunAsync("backup", "nowhere/file")).Error, StringComparison.Ordinal);
        Assert.Contains(
            "use --passphrase-file, --key or the variable", (await RunAsync(null, ["backup", "file"])).Error, StringComparison.Ordinal);
        Assert.Contains("is empty", (await RunAsync("backup", "--passphrase-file", At("empty"), "file")).Error, StringComparison.Ordinal);
        Assert.Contains("cannot be used together",
            (await RunAsync("backup", "--passphrase-file", At("empty"), "--key", At("empty"), "file")).Error, StringComparison.Ordinal);
        Assert.Empty(engine.Calls);
        Assert.False(File.Exists(At("file")));
    }

    [Fact]
    public async Task A_refused_backup_leaves_the_old_file()
    {
        engine.On("POST /orch/swarm/backup", """{"message":"the passphrase is too short"}""", 400);
        File.WriteAllText(At("old"), "before");
        Assert.Equal((1, "", "Error response from daemon: the passphrase is too short\n"), await RunAsync("backup", "old"));
        Assert.Equal("before", File.ReadAllText(At("old")));
    }

    [Fact]
    public async Task A_restore_says_what_is_there_and_what_comes_next()
    {
        engine.On("POST /orch/swarm/restore", """
            {"NodeID":"n1","Created":"2026-03-01T12:00:00Z","Replaces":"host1","Services":2,"Secrets":1,"Configs":0,"Networks":3,"Addr":"192.0.2.1:2377","Workers":1,"Lost":["host2","host3"],
             "Users":["ann","ci"]}
            """);
        engine.On("GET /swarm", """{"ID":"c","IsPaused":true}""");
        File.WriteAllBytes(At("file"), [1, 2, 3]);
        var ran = await RunAsync("restore", "--advertise-addr", "eth0", "file");
        Assert.Equal(
            """
            The swarm of 2026-03-01 12:00:00 UTC is restored. Services: 2, secrets: 1, configs: 0, networks: 3.
            This node (n1) is its only manager, with the id and the labels of host1.
            Managers that are now down: host2, host3. Remove them with "orch node rm", and add new ones: orch swarm join-token manager
            Workers that had a manager at 192.0.2.1:2377 reconnect automatically. Unless this is a drill, run on the other workers: orch swarm join 192.0.2.1:2377
            Users with their tokens of that time: ann, ci. Repeat each later "orch user rm", "orch user rotate" and "orch user update".
            The cluster runs its services, but its backups, schedules, watches, DNS records, certificates and alerts are paused.
            If this is no drill, and the original is gone for good, run: orch swarm resume

            """, ran.Out);
        var sent = ModelJson.Read<SwarmRestoreRequest>(System.Text.Encoding.UTF8.GetBytes(engine.Calls[0].Body));
        Assert.Equal(("correct horse", "eth0", null), (sent.Passphrase, sent.AdvertiseAddr, sent.ListenAddr));
        Assert.Equal([1, 2, 3], sent.Backup);
    }

    [Theory]
    [InlineData("y\n", true)]
    [InlineData("\n", false)]
    public async Task A_person_decides_whether_the_restored_cluster_resumes(string typed, bool resumes)
    {
        engine.On("POST /orch/swarm/restore", """{"NodeID":"n1","Addr":"192.0.2.1:2377"}""").On("POST /orch/swarm/resume", "")
            .On("GET /swarm", """{"ID":"c","IsPaused":true}""");
        await File.WriteAllTextAsync(At("file"), "correct horse", TestContext.Current.CancellationToken);
        var ran = await Run.WithPersonAsync(
            typed, ["-H", $"unix://{engine.Socket}", "swarm", "restore", "--passphrase-file", At("file"), At("file")]);
        Assert.Equal((0, resumes), (ran.Code, engine.Calls.Exists(call => call.Call == "POST /orch/swarm/resume")));
    }

    private string At(string name) => Path.Combine(folder, name);

    private Task<(int Code, string Out, string Error)> RunAsync(params string[] words) => RunAsync("correct horse", words);

    private async Task<(int Code, string Out, string Error)> RunAsync(string? passphrase, string[] words)
    {
        var ran = await Run.OrchAsync(["-H", $"unix://{engine.Socket}", "swarm", .. words], folder,
            environment: passphrase is null ? [] : [("ORCH_BACKUP_PASSPHRASE", passphrase)]);
        return (ran.Code, ran.Out, ran.Error);
    }
}
