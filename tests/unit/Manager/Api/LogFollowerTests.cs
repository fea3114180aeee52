using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.Api;

public sealed class LogFollowerTests
{
    private static readonly ServiceTask Task1 = Cluster.Task("t1", Cluster.Service("s1", "web"), 1);

    private static LogRecord At(int second, string text) =>
        new() { Time = DateTimeOffset.UnixEpoch.AddSeconds(second), Stream = "stdout", Line = Encoding.UTF8.GetBytes(text) };

    [Fact]
    public async Task A_node_that_is_silent_for_a_while_is_named_once_and_its_lines_go_on_where_they_ended()
    {
        var logs = new ScriptedLogs(
            new(null, [At(1, "one"), At(2, "two"), At(2, "two, too")], new NodeSilentException("node host3 is not available")),
            new(2, [At(2, "two")], new NodeSilentException("node host3 is not available")),
            new(2, [], new NodeSilentException("node host3 is not available")),
            new(2, [At(2, "two"), At(2, "two, too"), At(2, "two again"), At(3, "three")], null));
        Assert.Equal(
            ["one", "two", "two, too", Warning("node host3 is not available"), "two again", "three"], await ReadAsync(logs, lines: 6));
        Assert.Equal(4, logs.Asked);
    }

    [Fact]
    public async Task A_log_that_is_not_kept_is_named_and_not_asked_for_again()
    {
        var logs = new ScriptedLogs(new ScriptedRead(null, [], new InvalidOperationException("the log driver none keeps nothing")));
        Assert.Equal([Warning("the log driver none keeps nothing")], await ReadAsync(logs, lines: 1));
        Assert.Equal(1, logs.Asked);
    }

    [Fact]
    public async Task The_followed_log_of_a_task_that_has_ended_ends()
    {
        var ended = Task1 with { Status = Task1.Status with { State = TaskState.Complete } };
        var node = new FakeNode { Current = Cluster.State([Cluster.Service("s1", "web")], [ended]) };
        node.Logs[ended.Id] = [At(1, "migrated")];
        var follower = new LogFollower(
            node, node, new(ended.ServiceId, ended.Id), new() { Follow = true }, new(new HastyClock(), NullLogger.Instance));
        var lines = await follower.ReadAsync(TestContext.Current.CancellationToken).ToListAsync(TestContext.Current.CancellationToken);
        Assert.Equal("migrated", Encoding.UTF8.GetString(Assert.Single(lines).Record.Line.Span));
    }

    [Fact]
    public async Task A_task_that_was_deleted_is_skipped_and_a_new_one_is_followed_from_its_first_line()
    {
        var service = Cluster.Service("s1", "web");
        var node = new FakeNode { Current = Cluster.State([service], [Cluster.Task("old", service, 1)]) };
        node.Logs[new("new")] = [At(1, "first"), At(2, "second")];
        var asked = new List<(TaskId, int?)>();
        node.BeforeRead = () => node.Current = Cluster.State([service]);
        var logs = new RecordingLogs(node, asked);
        var follower = new LogFollower(
            node, logs, new(Task1.ServiceId), new() { Follow = true, Tail = 1 }, new(new HastyClock(), NullLogger.Instance));
        await node.Changes.Writer.WriteAsync(new(node.Current, ChangeKind.Created, null, Cluster.Task("new", service, 1)));
        var got = new List<string>();
        await foreach (var line in follower.ReadAsync(CancellationToken.None))
        {
            got.Add(Encoding.UTF8.GetString(line.Record.Line.Span));
            if (got.Count == 2)
                break;
        }

        Assert.Equal(["first", "second"], got);
        Assert.Equal([(new("old"), 1), (new("new"), null)], asked);
    }

    private static string Warning(string why) =>
        $"[orch: warning: incomplete log stream. some logs could not be retrieved for the following reasons: task web.1.t1: {why}]";

    private static async Task<List<string>> ReadAsync(ITaskLogs logs, int lines)
    {
        var node = new FakeNode { Current = Cluster.State(tasks: [Task1]) };
        node.Current = node.Current with { Nodes = node.Current.Nodes.SetItem(new("self"), new() { Id = new("self") }) };
        var follower = new LogFollower(
            node, logs, new(Task1.ServiceId), new() { Follow = true }, new(new HastyClock(), NullLogger.Instance));
        using var enough = new CancellationTokenSource();
        var got = new List<string>();
        await foreach (var line in follower.ReadAsync(enough.Token))
        {
            got.Add(Encoding.UTF8.GetString(line.Record.Line.Span).TrimEnd('\n'));
            if (got.Count == lines)
                break;
        }

        return got;
    }

    /// <summary>One scripted read of a log.</summary>
    /// <param name="Since">The second from which it reads; null: from the beginning.</param>
    /// <param name="Records">The records that it gets.</param>
    /// <param name="End">The error that ends it; null: it stays open without output.</param>
    private sealed record ScriptedRead(int? Since, LogRecord[] Records, Exception? End);

    private sealed class ScriptedLogs(params ScriptedRead[] acts) : ITaskLogs
    {
        internal int Asked { get; private set; }

        public async IAsyncEnumerable<LogRecord> ReadAsync(
            ServiceTask task, LogQuery query, [EnumeratorCancellation] CancellationToken stop)
        {
            var act = acts[Asked++];
            Assert.Equal(act.Since is { } second ? DateTimeOffset.UnixEpoch.AddSeconds(second) : null, query.Since);
            foreach (var record in act.Records)
                yield return record;
            if (act.End is { } end)
                throw end;
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
        }
    }

    /// <summary>Records from where each log is read.</summary>
    private sealed class RecordingLogs(ITaskLogs logs, List<(TaskId, int?)> asked) : ITaskLogs
    {
        public IAsyncEnumerable<LogRecord> ReadAsync(ServiceTask task, LogQuery query, CancellationToken stop)
        {
            asked.Add((task.Id, query.Tail));
            return logs.ReadAsync(task, query, stop);
        }
    }
}
