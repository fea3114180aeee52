using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Stops and starts the services of a stack (<see cref="Service.IsStopped"/>).</summary>
internal static class StackStopSteps
{
    /// <returns>The services that are now as the command asks, with those that were before.</returns>
    internal static StackReply? Set(Draft draft, SetStackStopped command)
    {
        var services = draft.ServiceIndex.InStack(command.Stack).ToList();
        if (services.Count == 0)
            draft.Refuse(RefusalKind.NotFound, $"stack {command.Stack} not found");
        if (command.IsStopped && draft.State.Deploys.GetValueOrDefault(command.Stack) is { Status.HasEnded: false } deploy)
            EndDeploy(draft, deploy, command.By);
        if (draft.Refused is not null)
            return null;
        var changes = new List<StackChange>();
        foreach (var id in services.Where(s => command.Services.Count == 0 || command.Services.Contains(s.Spec.Name)).Select(s => s.Id))
        {
            var service = draft.Services[id];
            if (!service.IsStopped && HasDoneItsWork(draft, service))
                continue;
            var isSame = service.IsStopped == command.IsStopped;
            changes.Add(new(StackItem.ServiceKind, service.Spec.Name, id.Value, isSame ? StackAction.Unchanged : StackAction.Updated));
            if (!isSame)
                Put(draft, service with { IsStopped = command.IsStopped }, command.By);
        }

        return new() { Changes = changes };
    }

    /// <summary>A deploy would count a stopped service as one that works.</summary>
    private static void EndDeploy(Draft draft, StoredDeploy deploy, string? by)
    {
        if (deploy.Pending is not null)
            DeployLock.RefuseHeld(draft, deploy);
        else
            DeploySteps.Put(draft, DeploySteps.TakeOver(draft, deploy, $"the stack was stopped{(by is null ? "" : $" by {by}")}"));
    }

    /// <summary>Its start would repeat that work.</summary>
    private static bool HasDoneItsWork(Draft draft, Service service) => !service.Spec.Mode.IsJob
        && draft.Tasks.IndexFor(service.Id) is { Counts.Unfinished: 0 } tasks
        && (Migrations.Includes(draft.State, service)
            || tasks.Templates.Sum(t => t.DoneSlots) >= Math.Max(1, ServiceIndex.SlotsOf(service)));

    /// <summary>A job's run is cancelled. Without a next time, its schedule catches nothing up.</summary>
    private static void Put(Draft draft, Service service, string? by)
    {
        draft.Record(service with { ScheduleStatus = service.ScheduleStatus is { } runs ? runs with { Next = null } : null });
        if (service is { IsStopped: true, Spec.Mode.IsJob: true } && draft.Tasks.IndexFor(service.Id).Counts.Unfinished > 0)
            ScheduleSteps.Cancel(draft, new(service.Id) { At = draft.At, By = by });
    }
}
