using System.Text;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Api;

public sealed class ServiceLogApiTests : ShopScene
{
    [Fact]
    public async Task Service_logs_are_merged_by_time_and_name_their_task()
    {
        var node = Node();
        LogRecord Line(int second, string text) =>
            new() { Time = DateTimeOffset.UnixEpoch.AddSeconds(second), Stream = "stdout", Line = Encoding.UTF8.GetBytes(text) };
        node.Logs[new TaskId("t1")] = [Line(1, "one\n"), Line(4, "four\n")];
        node.Logs[new TaskId("t2")] = [Line(2, "two\n")];
        node.Logs[new TaskId("t3")] = [Line(3, "three\n")];
        var call = await node.SendAsync("GET", "/services/shop_web/logs?stdout=1&details=1");
        var lines = call.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(["one", "two", "three", "four"], lines.Select(l => l[(l.LastIndexOf(' ') + 1)..]));
        Assert.Contains("com.docker.swarm.task.id=t2", lines[1], StringComparison.Ordinal);
        Assert.Equal("application/vnd.docker.multiplexed-stream", call.Headers["Content-Type"]);
        Assert.Equal(400, (await node.SendAsync("GET", "/services/shop_web/logs")).Status);
    }

    [Fact]
    public async Task A_task_that_is_deleted_while_logs_are_read_is_skipped_and_still_found_by_the_client_that_prints_its_lines()
    {
        var node = Node();
        node.Logs[new TaskId("t1")] = [new LogRecord { Time = DateTimeOffset.UnixEpoch, Stream = "stdout", Line = "fine\n"u8.ToArray() }];
        var before = node.Current;
        node.BeforeRead = () => node.Current = before with { Tasks = TaskTable.Empty };
        var router = node.Router();
        var call = await ApiCall.SendAsync(router, "GET", "/services/shop_web/logs?stdout=1&details=1");
        Assert.Contains("fine", call.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("incomplete", call.Text, StringComparison.Ordinal);
        Assert.Equal("t1", (await ApiCall.SendAsync(router, "GET", "/tasks/t1")).Json.GetProperty("ID").GetString());
        Assert.Equal(404, (await ApiCall.SendAsync(router, "GET", "/tasks/t2")).Status);
    }

    [Fact]
    public async Task A_log_that_cannot_be_read_does_not_hide_the_others()
    {
        var node = Node();
        node.Logs[new TaskId("t1")] = [new LogRecord { Time = DateTimeOffset.UnixEpoch, Stream = "stdout", Line = "fine\n"u8.ToArray() }];
        var call = await node.SendAsync("GET", "/services/shop_web/logs?stdout=1&stderr=1");
        Assert.Contains("fine", call.Text, StringComparison.Ordinal);
        Assert.Contains("Error grabbing logs: warning: incomplete log stream. some logs could not be retrieved for the following reasons: task shop_web.2.t2: gone", call.Text, StringComparison.Ordinal);
    }
}
