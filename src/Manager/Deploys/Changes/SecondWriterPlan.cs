using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>
/// Refuses a deploy that gives some data a new writer, while a writer that the file does not ask for would not stop first. In every other
/// case the new writer waits (<see cref="Service.FormerWriters"/>).
/// </summary>
internal sealed class SecondWriterPlan(ClusterState before, ClusterState after, DeployStack deploy)
{
    private HashSet<string> EarlyServices => field ??=
    [
        .. new DeployOrder(before, after, deploy, ApplyRules.InForce(before)).EarlySteps()
            .SelectMany(step => step.Services).Select(service => service.Name),
    ];

    /// <summary>
    /// <c>--force</c> lifts none of these: a pipeline that always has that flag must not get two databases on one volume.
    /// </summary>
    internal IEnumerable<Problem> Check()
    {
        var writers = after.Services.ChangesSince(before.Services)
            .SelectMany(
                change => WrittenData.Gained(change.Before, change.After), (change, data) => KeyValuePair.Create(data, change.After!))
            .ToLookup(pair => pair.Key, pair => pair.Value, StringComparer.Ordinal);
        var orphans = DifferencePlan.ListOrphans(after, deploy).Select(service => service.Id).ToHashSet();
        return
            from former in writers.Count == 0 ? [] : before.ServiceIndex.InStack(deploy.Name)
            from data in ListWritten(former)
            from writer in writers[data]
            where writer.Id != former.Id
            let reason = orphans.Contains(former.Id) ? ExplainOrphan(former) : ExplainLeaving(former, writer, data)
            where reason is not null
            select new Problem(
                $"services.{writer.Spec.Name}", $"{writer.Spec.Name} would write {WrittenData.Describe(data)} beside {former.Spec.Name}, {reason}")
            {
                Member = "TaskTemplate.ContainerSpec.Mounts",
            };
    }

    /// <summary>A schedule or a request can start a task at any time.</summary>
    private IEnumerable<string> ListWritten(Service service) => WrittenData.ByTasks(before.Tasks, service.Id).Union(
        service.Spec.Mode.IsJob && ScheduleOptions.Effective(service.Spec) is null ? [] : WrittenData.BySpec(service),
        StringComparer.Ordinal);

    private string? ExplainOrphan(Service former) => !WrittenData.BySpec(after.Services[former.Id]).Any()
        ? null
        : $"which {DescribeAbsence(former)} and still runs. "
            + "Deploy with --prune, which stops it first, or keep it in the file if both may write";

    private string DescribeAbsence(Service former) =>
        deploy.Disabled.Contains(former.Spec.Name) ? "has no enabled profile" : "is no longer in the file";

    private string? ExplainLeaving(Service former, Service writer, string data)
    {
        var next = after.Services[former.Id];
        if (WrittenData.BySpec(next).Contains(data, StringComparer.Ordinal)
            || !WrittenData.BySpec(former).Contains(data, StringComparer.Ordinal))
            return null;
        var name = ShellQuoting.Quote(former.Spec.Name);
        var stop = former.Spec.Mode.Replicated is null || former.AutoscaleStatus is not null
            ? $"Remove it first: orch service rm {name}"
            : $"Stop it first: orch service scale {name}=0";
        if (EarlyServices.Contains(writer.Spec.Name))
            return $"which runs until the deploy's migration has finished. {stop}";
        return !next.PendingDelete && next.Spec.Orch?.DependsOn.Any(need => need.Service == writer.Spec.Name) == true
            ? $"whose update waits for it. {stop}"
            : null;
    }
}
