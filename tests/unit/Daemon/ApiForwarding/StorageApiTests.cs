using System.Text;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Tests.Unit.Daemon.ApiForwarding;

public sealed class StorageApiTests
{
    private static readonly NodeStorage Node = new() { NodeId = new("a"), Hostname = "one" };

    [Theory]
    [InlineData(500, """{"message":"the disk is gone"}""", "the disk is gone")]
    [InlineData(404, "page not found", "its release is older than 0.10.0 and does not report this")]
    public void A_node_that_cannot_report_gives_its_reason(int status, string body, string problem) =>
        Assert.Equal(Node with { Problem = problem }, Read(status, body));

    [Theory]
    [InlineData(200, "{")]
    [InlineData(200, "")]
    [InlineData(502, "<html>Bad Gateway</html>")]
    public void A_response_that_is_not_JSON_is_the_problem_of_its_node_alone(int status, string body) =>
        Assert.StartsWith($"its answer with status {status} is not readable: ", Read(status, body).Problem, StringComparison.Ordinal);

    private static NodeStorage Read(int status, string body) =>
        StorageApi.Read(Node, new(status, "text/plain", Encoding.UTF8.GetBytes(body)));
}
