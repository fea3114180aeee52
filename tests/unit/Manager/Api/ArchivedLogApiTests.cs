using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Api;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Api;

/// <summary>The logs of tasks that the cluster has deleted.</summary>
public sealed class ArchivedLogApiTests : ShopScene
{
    private const string Crashed = "crashedcrashedcrashed", OfWeb = "/services/shop_web/logs?stdout=1&stderr=1";

    private readonly FakeNode node = Node();

    public ArchivedLogApiTests()
    {
        AddNode("self");
        AddNode("other");
        (node.Logs[new("t1")], node.Logs[new("t2")], node.Logs[new("t3")]) = ([Line(2, "recorded")], [], []);
        node.Archive.Lines["other"] =
            [new(new(new(Crashed), Web.Id, 3, 0), Line(1, "FATAL")), new(new(new("old"), Web.Id, 1, 0), Line(3, "late"))];
        node.Archive.Lines["self"] =
            [new(new(new("t1"), Web.Id, 1, 0), Line(2, "recorded")),
                new(new(new("ofaremovedservice"), new("gone"), 1, 0), Line(2, "foreign"))];
    }

    [Fact]
    public async Task Archived_lines_are_merged_once_and_the_stock_client_finds_their_task()
    {
        var router = node.Router();
        var frames = Frames(await ApiCall.SendAsync(router, "GET", OfWeb + "&details=1&names=1"));

        Assert.Equal(["FATAL", "recorded", "late"], frames.Select(frame => frame.Split(' ')[^1]));
        Assert.Contains("com.docker.swarm.task.name=shop_web.3 ", frames[0], StringComparison.Ordinal);
        var task = (await ApiCall.SendAsync(router, "GET", $"/tasks/{Crashed}")).Json;
        Assert.Equal((3, "other"), (task.GetProperty("Slot").GetInt32(), task.GetProperty("NodeID").GetString()));
    }

    [Fact]
    public async Task A_deleted_task_is_found_by_its_short_id_unless_its_service_is_not_visible()
    {
        Assert.Equal(["1 FATAL"], Frames(await node.SendAsync("GET", $"/tasks/{Crashed[..12]}/logs?stdout=1")));
        Assert.Equal(404, (await node.SendAsync("GET", "/tasks/ofaremovedservice/logs?stdout=1")).Status);
    }

    [Fact]
    public async Task Missing_lines_are_reported_once_for_each_reason()
    {
        AddNode("silent");
        AddNode("down", state: NodeState.Down);
        node.Archive.Silent.Add("silent");
        (node.Archive.Gaps["self"], node.Archive.Gaps["other"]) =
            ([new(At(0), At(5), "they expired")], [new(At(3), At(9), "they expired")]);

        Assert.Equal(
            [
                "4 some lines of shop_web from 1970-01-01T00:00:00Z to 1970-01-01T00:00:09Z are gone on other, self: they expired",
                "4 lines of shop_web may be missing: down is down",
                "4 lines of shop_web may be missing: silent is unreachable",
                "1 FATAL", "1 recorded", "1 late",
            ],
            Frames(await node.SendAsync("GET", OfWeb + "&notices=1")));
        Assert.Equal(["other", "self", "silent"], node.Archive.Asked.Order(StringComparer.Ordinal));
        Assert.StartsWith("2 [orch: some lines of shop_web", Frames(await node.SendAsync("GET", OfWeb))[0], StringComparison.Ordinal);
        Assert.Equal("1 FATAL", Frames(await node.SendAsync("GET", OfWeb + "&tail=9"))[0]);
        Assert.Equal("1 FATAL", Frames(await node.SendAsync("GET", "/services/shop_web/logs?stdout=1"))[0]);
    }

    [Fact]
    public async Task A_followed_log_begins_with_the_archived_lines()
    {
        var follower = new LogFollower(
            node, node, new(Web.Id), new() { Follow = true }, new(TimeProvider.System, NullLogger.Instance))
        {
            Archived = new ArchiveSearch(node.Manager!).ReadAsync(
                new(node.Current.Nodes[new("other")], new() { Node = new("other"), Service = Web.Id }), Web, CancellationToken.None),
        };
        var lines = await follower.ReadAsync(CancellationToken.None).Take(3).ToListAsync(TestContext.Current.CancellationToken);
        Assert.Equal([Crashed, "old", "t1"], lines.Select(line => line.Task.Id.Value));
    }

    private static DateTimeOffset At(int second) => DateTimeOffset.UnixEpoch.AddSeconds(second);

    private static LogRecord Line(int second, string text) =>
        new() { Time = At(second), Stream = "stdout", Line = Encoding.UTF8.GetBytes(text + "\n") };

    /// <summary>Each as its kind and its text.</summary>
    private static List<string> Frames(ApiCall call)
    {
        var frames = new List<string>();
        for (ReadOnlySpan<byte> left = call.Bytes; !left.IsEmpty;)
        {
            var length = System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(left[4..]);
            frames.Add($"{left[0]} {Encoding.UTF8.GetString(left.Slice(8, length)).TrimEnd()}");
            left = left[(8 + length)..];
        }

        return frames;
    }

    private void AddNode(string name, NodeState state = NodeState.Ready) => node.Current = node.Current with
    {
        Nodes = node.Current.Nodes.SetItem(new(name), new()
        {
            Id = new(name), Status = new() { State = state },
            Description = new() { Hostname = name },
        }),
    };
}
