using System.Text;
using Orchestrator.Cli.Commands.Dashboards;
using Orchestrator.Cli.Commands.Top;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Unit.Cli.Commands.Top.SnapshotBuilder;

namespace Orchestrator.Tests.Unit.Cli.Commands.Dashboards;

public sealed class DashboardFailureRoutesTests
{
    [Fact]
    public void A_page_gets_the_failing_tasks_and_the_logs_that_show_why()
    {
        var ended = Task("web", 1, TaskState.Failed, 20, "exit code 1");
        var next = Task("web", 1, TaskState.Ready, 5) with { Status = new() { State = TaskState.Ready, NextAttempt = Now.AddSeconds(9) } };

        var line = DashboardFailureRoutes.Line(
            ClusterFailurePlan.Find(Snapshot([Node("two", NodeState.Down)], [Service("web", 0, 1)], ended, next), Now));

        Assert.Equal(
            """
            [{"Kind":"node","ID":"two-id","Name":"two","Cause":"NodeUnreachable","Reason":"the node is down: the managers no longer hear from it","Times":0,"Since":"2026-01-01T11:58:00+00:00","Tasks":[]},{"Kind":"service","ID":"web-id","Name":"web.1","Cause":"Task","Reason":"exit code 1","Times":1,"Since":"2026-01-01T11:59:40+00:00","Next":"2026-01-01T12:00:09+00:00","Ended":"web-1-20","Tasks":["web-1-5"]}]

            """,
            Encoding.UTF8.GetString(line));
    }
}
