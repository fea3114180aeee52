using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Nodes.Reboot;

/// <summary>The plan of the reboots, with all that they interrupt.</summary>
internal static class RebootPlanText
{
    internal static string Render(RebootPlan plan, RestartState cluster, Screen? screen) => RestartText.Render(
        [["NODE", "ROLE", "LOGIN"], .. plan.Steps.Select(step => Row(step.Target))], ListRemarks(plan, cluster), screen);

    private static IReadOnlyList<string> Row(SurveyedNode target) => [target.Name, target.Role, target.Login?.ToString() ?? "-"];

    private static IEnumerable<string> ListRemarks(RebootPlan plan, RestartState cluster)
    {
        var targets = plan.Steps.Select(step => step.Target).ToList();
        List<string> remarks = [.. RestartText.ListLocked(targets)];
        if (cluster.Nodes.Count == 1)
        {
            remarks.Add("The cluster has one node, so all services are down until it is back.");
        }
        else
        {
            remarks.Add("The nodes reboot in this order, one at a time. Each first hands its replicas over, and its volumes that have a "
                + "standby copy. A service is down while its volume moves, and if no other node can run it.");
            remarks.AddRange(
                from step in plan.Steps
                where step.Outages.Count > 0
                select $"May be down until {step.Target.Name} is back, because no standby copy can take over: "
                    + $"{string.Join(", ", step.Outages)}.");
        }

        if (targets.Exists(target => target.Node.ManagerStatus is not null))
            remarks.AddRange(RestartText.ListManagerRemarks(cluster));
        remarks.AddRange(
            from step in plan.Steps
            where step.EndsClient
            select $"This command runs on {step.Target.Name}. So that node comes last, and nothing waits for it or unlocks it.");
        return remarks;
    }
}
