using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Cli.Commands.Volumes;

namespace Orchestrator.Tests.Unit.Cli.Commands.Backups;

/// <summary>The checks before the stop of a stack. The acceptance tests have the restore itself.</summary>
public sealed class StackRestoreTests
{
    private static readonly BackupSnapshot First = new() { Id = "a1", Set = "first", Source = "v1", Time = DateTimeOffset.UnixEpoch };

    private static readonly BackupSnapshot Second = First with { Id = "a2", Set = "second", Time = First.Time.AddDays(1) };

    private static readonly OwnedVolume Saved = OwnedVolumeSamples.Data with
    {
        Policy = new() { Backup = new() { To = "s3:backups", Password = "key" } },
    };

    [Fact]
    public async Task A_named_backup_that_has_missed_a_volume_is_refused_with_a_command_for_each()
    {
        await using var engine = await StartAsync(Saved, First with { Id = "b1" });
        var error = await RefusedAsync(engine, "a2");
        Assert.EndsWith(
            """
            the backup a2 of 1970-01-02 00:00:00 UTC has no snapshot of uploads
            To restore the nearest snapshots one by one:
                orch volume restore --only db a2
                orch volume restore --only uploads b1

            """, error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_snapshots_of_all_volumes_are_requested_together()
    {
        await using var engine = await StartAsync(Saved);
        var second = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        engine.On("GET /orch/volumes/db/snapshots", async (http, _) =>
        {
            await second.Task.WaitAsync(TestTimeout.Default);
            await http.Response.WriteAsync(List("db", First, Second));
        }).On("GET /orch/volumes/uploads/snapshots", (http, _) =>
        {
            second.SetResult();
            return http.Response.WriteAsync(List("uploads", First with { Id = "b1" }));
        });
        Assert.Contains("has no snapshot of uploads", await RefusedAsync(engine, "a2"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dump_is_refused_with_the_command_that_loads_it()
    {
        await using var engine = await StartAsync(Saved, Second with { Id = "b2", IsDump = true });
        Assert.Contains("orch volume cat uploads b2 | orch exec", await RefusedAsync(engine), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_volume_whose_backups_have_all_failed_is_not_taken_for_an_empty_one()
    {
        await using var engine = await StartAsync(Saved with { Status = Saved.Status with { Backup = new() { Error = "disk full" } } });
        Assert.Contains("uploads has no complete snapshot (disk full)", await RefusedAsync(engine), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_newest_complete_backup_is_checked_for_every_volume_before_the_stop()
    {
        await using var engine = await StartAsync(Saved, First with { Id = "b1" });
        engine.On("POST /orch/volumes/db/restore/preview", "", 204)
            .On("POST /orch/volumes/uploads/restore/preview", """{"message":"no node for uploads"}""", 409);
        Assert.Contains("no node for uploads", await RefusedAsync(engine), StringComparison.Ordinal);
        Assert.Contains(engine.Calls, call => call is ("POST /orch/volumes/db/restore/preview", """{"Snapshot":"a1"}"""));
    }

    [Fact]
    public async Task A_stack_starts_again_if_the_manager_refuses_the_first_restore()
    {
        await using var engine = await StartAsync(Saved, First with { Id = "b1" });
        engine.On("GET /services", """[{"ID":"s","Spec":{"Name":"shop_web"}}]""").On("GET /tasks", "[]").OnWatch("{}")
            .On("POST /orch/stacks/shop/stop", "{}").On("POST /orch/stacks/shop/start", "{}")
            .On("POST /orch/volumes/db/restore", """{"message":"no node for db"}""", 409);
        var ran = await engine.RunAsync("volume", "restore", "shop");
        Assert.Equal(1, ran.Code);
        Assert.Contains("no node for db\nThis restore has changed no volume", ran.Error, StringComparison.Ordinal);
        Assert.Equal(
            ["POST /orch/stacks/shop/stop", "POST /orch/volumes/db/restore", "POST /orch/stacks/shop/start?service=shop_web"],
            ListChanges(engine));
    }

    [Fact]
    public async Task A_volume_with_the_name_of_a_stack_is_still_that_volume()
    {
        await using var engine = await StartAsync(Saved);
        engine.On("GET /orch/volumes/shop", OwnedVolumeSamples.Json((Saved with { Name = "shop" }).Shown()))
            .On("GET /orch/volumes/shop/snapshots", List("shop", First));
        await engine.RunAsync("volume", "restore", "shop");
        Assert.Equal(["POST /orch/volumes/shop/restore"], ListChanges(engine));
    }

    private static IEnumerable<string> ListChanges(FakeEngine engine) => engine.Calls.Select(call => call.Call)
        .Where(call => call.StartsWith("POST", StringComparison.Ordinal) && !call.EndsWith("/preview", StringComparison.Ordinal));

    private static async Task<string> RefusedAsync(FakeEngine engine, params string[] more)
    {
        var ran = await engine.RunAsync(["volume", "restore", "shop", .. more]);
        Assert.Contains("stack shop cannot be restored, and nothing was changed: ", ran.Error, StringComparison.Ordinal);
        Assert.Equal(1, ran.Code);
        Assert.Empty(ListChanges(engine));
        return ran.Error;
    }

    private static string List(string volume, params BackupSnapshot[] snapshots) => Encoding.UTF8.GetString(ModelJson.Write(
        new BackupSnapshotList
        {
            Repository = "s3:backups", NodeId = new("n2"), Hostname = "two", Source = "v1",
            Snapshots = [.. snapshots.Select(one => one with { Volume = volume })],
        }));

    /// <summary>The volume <c>db</c> has both snapshots, and <c>uploads</c> has these.</summary>
    private static async Task<FakeEngine> StartAsync(OwnedVolume uploads, params BackupSnapshot[] snapshots)
    {
        var engine = await FakeEngine.StartAsync();
        var mounts = new[] { Saved with { Name = "db" }, uploads with { Name = "uploads" } }
            .Select(one => new MountOverview("volume", one.Name) { Volume = one.Name, Owned = one.Shown(), Users = [new("web", "/data")] });
        return engine
            .On("GET /orch/stacks/shop/sources", Encoding.UTF8.GetString(ModelJson.Write<IReadOnlyList<MountOverview>>([.. mounts])))
            .On("GET /orch/volumes/db/snapshots", List("db", First, Second))
            .On("GET /orch/volumes/uploads/snapshots", List("uploads", snapshots));
    }
}
