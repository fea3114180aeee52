using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>The service publishes port 80, and the node <c>own</c> runs its task.</summary>
public sealed class NodeWarningPlanTests
{
    [Theory]
    [InlineData(ConditionTypes.TunnelDown, "", "own", false, true)]
    [InlineData(ConditionTypes.TunnelDown, "", "other", false, false)]
    [InlineData(ConditionTypes.DiskPressure, "", "own", false, false)]
    [InlineData(ConditionTypes.DiskPressure, "", "own", true, true)]
    [InlineData(ConditionTypes.DiskPressure, "", "other", true, false)]
    [InlineData(ConditionTypes.PortConflict, "80/tcp", "other", false, true)]
    [InlineData(ConditionTypes.PortConflict, "81/tcp", "own", true, false)]
    [InlineData(ConditionTypes.FilesNotApplied, "blog_html", "own", true, false)]
    public void A_change_names_only_the_conditions_that_concern_it(string type, string subject, string at, bool hasFailed, bool isNamed)
    {
        var service = new Service
        {
            Id = new("web"), Spec = new() { Name = "web" }, Endpoint = new() { Ports = [new() { PublishedPort = 80, Protocol = "tcp" }] },
        };
        var task = new ServiceTask { Id = new("task"), ServiceId = service.Id, NodeId = new("own"), Spec = new() };
        var node = new Node
        {
            Id = new(at), Spec = new(),
            Status = new() { State = NodeState.Ready, Conditions = [new() { Type = type, Subject = subject, Message = "fault" }] },
        };
        var plan = new NodeWarningPlan([service], [task], []) { HasFailed = hasFailed, NamesPorts = true };
        Assert.Equal(isNamed ? [$"WARNING: node {at}: fault"] : [], plan.List([node]));
    }
}
