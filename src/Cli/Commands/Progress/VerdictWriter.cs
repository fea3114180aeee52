using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Logs;
using Orchestrator.Cli.Commands.Routes;
using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Prints the last lines of a deploy: the services' addresses, or the failure, its extent and the way back.</summary>
internal sealed class VerdictWriter(Invocation call, WaitBaseline baseline)
{
    /// <summary>Not set after a rollback that the user asked for: another one would return to the spec that the user has left.</summary>
    internal bool OffersRollback { get; init; }

    internal string? Stack { get; init; }

    /// <summary>The names of the services that the change concerns; null for all. No other has a way back.</summary>
    internal IReadOnlySet<string>? Changed { get; init; }

    /// <summary>Leaves out the addresses. Warnings and failures are still printed.</summary>
    internal bool Quiet { get; init; }

    /// <summary>The cause of a task's failure has been named, so a guess at another one would mislead.</summary>
    internal bool HasNamedCause { get; private set; }

    /// <summary>For services that all run. Returns false if other programs hold all ports of one of them.</summary>
    internal async Task<bool> WriteEndpointsAsync(ClusterWatch watch, CancellationToken stop)
    {
        var tasksOf = watch.Tasks.Where(t => t is { Status.State: TaskState.Running, DesiredState: TaskState.Running })
            .ToLookup(t => t.ServiceId);
        var services = watch.Services.Where(s => tasksOf[s.Id].Any()).OrderBy(s => s.Spec.Name, StringComparer.Ordinal).ToList();
        var nodes = await ReadNodesAsync(services, watch.Nodes, stop);
        var blocked = services.FindAll(s => s.ServiceStatus?.Verdict?.Problem?.Type == ProblemTypes.PortsBlocked);
        var untouched = watch.Services.Where(s => Stack is not null && baseline.IsUntouched(s, tasksOf[s.Id]))
            .Select(s => s.Id).ToHashSet();
        var addresses = services.ExceptBy(blocked.Select(s => s.Id), s => s.Id).SelectMany(s => untouched.Contains(s.Id)
            ? ServiceAddressPlan.DescribeDenials(s, [.. tasksOf[s.Id]], nodes)
            : ServiceAddressPlan.Describe(s, [.. tasksOf[s.Id]], nodes));
        foreach (var line in Quiet ? [] : addresses)
            await call.Shell.Out.WriteLineAsync($"{line}");
        await WriteRoutesAsync(watch.Services, untouched, stop);
        await call.WarnAsync(services.SelectMany(s => PortWarningPlan.Find(s, tasksOf[s.Id], nodes)));
        await call.WarnAsync(watch.Services.Where(s => baseline.LeftOnPausedNodes(s, tasksOf[s.Id]).Count > 0)
            .Select(s => $"WARNING: {s.Spec.Name} keeps its old version on paused nodes until they are active again. See: orch node ls"));
        await call.WarnAsync(RestartWarningPlan.List(watch.Services, watch.Tasks.Where(t => !baseline.Ended.Contains(t.Id))));
        var silent = services.Where(s => tasksOf[s.Id].All(t => t.Status.PortMismatch is { IsTotal: true } && !ServesPeers(s, t)));
        await call.WarnAsync(silent.Select(s => $"{s.Spec.Name} is running, but is NOT responding yet. {Remedy(s, watch)}"));
        await call.WarnAsync(blocked.Select(s => s.Endpoint.Ports.Count == 0
            ? $"{s.Spec.Name} is DOWN: no node can open the proxy's ports for its routes. See: orch route ls"
            : $"{s.Spec.Name} is DOWN: no node can publish its ports. {Remedy(s, watch)}"));
        return blocked.Count == 0;
    }

    internal async Task WriteFailureAsync(ClusterWatch watch, IReadOnlyList<ProgressLine> seen, CancellationToken stop)
    {
        var byName = watch.Services.ToDictionary(s => s.Spec.Name, StringComparer.Ordinal);
        var open = seen.Where(s => s.State != VerdictState.Running).OrderBy(s => s.State == VerdictState.Failed)
            .Select(s => (Progress: s, Service: byName[s.Name])).ToList();

        // The watch has only the tasks of the current specs. Older ones may still serve, and after a rollback the failed one is among them.
        var filters = Flags.Filters(null, [.. open.Select(o => ("service", o.Service.Id.Value))]);
        var all = await call.Client.GetAsync<IReadOnlyList<ServiceTask>>(
            EngineClient.Query("/tasks", ("filters", EngineClient.Filters(filters))), stop);
        var tasksOf = watch.Tasks.UnionBy(all, t => t.Id).ToLookup(t => t.ServiceId);
        foreach (var (progress, service) in open.Where(o => o.Progress.State == VerdictState.Failed))
            await ExplainAsync(service, progress, OutagePlan.FindCulprit([.. tasksOf[service.Id]], baseline.Ended), stop);
        await call.WarnAsync(open.Select(o => o.Progress.State == VerdictState.Failed
            ? $"{OutagePlan.Describe(baseline.WithoutOldUpdate(o.Service), [.. tasksOf[o.Service.Id]])} {Remedy(o.Service, watch)}"
            : $"{o.Progress.Name} has not converged yet: {o.Progress.Text}"));
    }

    /// <summary>Prints a failure that the cluster has recorded. Of a task that a rollback has removed, only the log is left.</summary>
    internal async Task ExplainAsync(DeployFailure failure, CancellationToken stop)
    {
        await call.WarnAsync([failure.Message]);
        if (failure.TaskId is not { } id)
            return;
        var query = EngineClient.Query("/tasks", ("filters", EngineClient.Filters(Flags.Filters(null, ("id", id.Value)))));
        if (await ReadOptionalAsync<ServiceTask>(query, stop) is [var task, ..])
            await WriteDetailsAsync(failure.Service ?? task.ServiceId.Value, task.Spec, task, null, stop);
        else
            await WriteLastLinesAsync(failure.Service ?? id.Value, new(), id, stop);
    }

    /// <summary>A refused connection only hangs, so a migration's log does not show that an <c>allow</c> is the cause.</summary>
    internal async Task ExplainRefusalAsync(string stack, DeployStatus deploy, CancellationToken stop)
    {
        var step = deploy.Steps.FirstOrDefault(one => one is { State: DeployState.Migrating, Failure.IsTakenOver: false });
        if (HasNamedCause || step?.Failure?.Service is not { } name)
            return;
        var specs = (await ReadServicesAsync(stack, stop)).Select(service => service.Spec).ToList();
        if (specs.Find(spec => spec.Name == name) is not { } migration)
            return;
        var plan = new RefusedMigrationPlan(migration, specs);
        HasNamedCause = plan.IsCause;
        await call.WarnAsync(plan.Describe());
    }

    /// <summary>An automatic rollback holds each migration to which it has given an earlier spec.</summary>
    internal async Task WriteSkippedMigrationsAsync(DeployStatus deploy, CancellationToken stop)
    {
        var ran = deploy.Steps.Where(step => step is { State: DeployState.Migrating, StartedAt: not null })
            .SelectMany(step => step.Services).Select(service => ("id", service.Id.Value)).ToList();
        if (ran.Count == 0)
            return;
        var query = EngineClient.Query("/services", ("filters", EngineClient.Filters(Flags.Filters(null, [.. ran]))));
        var skipped = (await ReadOptionalAsync<Service>(query, stop)).Where(service => service.Migration?.Hold == MigrationHold.Completed);
        await call.WarnAsync(skipped.Select(service => SkippedMigration.Describe(service.Spec)).OfType<string>());
    }

    /// <summary>The problems of labels are left out: the manager's response to the change has named them.</summary>
    private async Task WriteRoutesAsync(IEnumerable<Service> services, HashSet<ServiceId> untouched, CancellationToken stop)
    {
        var ids = services.Where(RouteQueries.MayHaveRoutes).Select(s => s.Id).ToHashSet();
        if (ids.Count == 0)
            return;
        var routes = (await ReadOptionalAsync(() => call.Client.RoutesAsync(stop))).Where(route => ids.Contains(route.ServiceId))
            .OrderBy(route => route.ServiceName, StringComparer.Ordinal).ToList();
        var addresses = routes.GroupBy(route => route.ServiceId).SelectMany(
            own => untouched.Contains(own.Key) ? ServiceAddressPlan.DescribeDenials([.. own]) : ServiceAddressPlan.Describe([.. own]));
        foreach (var line in Quiet ? [] : addresses)
            await call.Shell.Out.WriteLineAsync($"{line}");
        await call.WarnAsync(
            routes.SelectMany(route => route.Problems.Except(route.LabelProblems).Select(p => $"WARNING: {route.Url}: {p}")));
    }

    /// <summary>The manager has accepted that the program listens only on ports that are not published.</summary>
    private static bool ServesPeers(Service service, ServiceTask task) =>
        task.Status.PortMismatch is { IsWrongPort: true } && service.ServiceStatus?.Verdict?.State == VerdictState.Running;

    private string Remedy(Service service, ClusterWatch watch)
    {
        if (OutagePlan.LacksOnlyNodes(service))
            return "They have the new version. The others need more active nodes, also after a rollback. See: orch node ls";
        return !OffersRollback || Changed?.Contains(service.Spec.Name) == false
            ? $"See: orch service ps {ShellQuoting.Quote(service.Spec.Name)}"
            : OutagePlan.Remedy(service, watch.Services.Any(s => s.Id != service.Id && baseline.WasUpdated(s)) ? Stack : null);
    }

    private async Task ExplainAsync(Service service, ProgressLine progress, ServiceTask? culprit, CancellationToken stop)
    {
        var reason = progress.Reason!;
        var hasCause = culprit is not null && (ProgressLine.Ended(culprit) || culprit.Status.Cause == ProblemTypes.TaskNeverListens.Code);
        if (hasCause && TaskFaults.FailureReason(culprit!) is var cause
            && !reason.Contains(cause, StringComparison.Ordinal))
            reason += $": {cause}";
        await call.WarnAsync([reason]);
        await WriteDetailsAsync(service.Spec.Name, culprit?.Spec ?? service.Spec.TaskTemplate, culprit, progress.Problem?.Type, stop);
    }

    private async Task WriteDetailsAsync(string name, TaskSpec template, ServiceTask? culprit, ProblemType? type, CancellationToken stop)
    {
        type = culprit?.Status.Err is { Length: > 0 } ? SlotJudge.CauseOf(culprit.Status) : type;
        if (call.Shell.ErrorIsTerminal && type == ProblemTypes.TaskOutOfMemory
            && culprit?.Spec.Resources?.Limits is { MemoryBytes: > 0 and var limit })
            await call.WarnAsync([$"Its limit is {Humanized.BinarySize(limit)}: raise deploy.resources.limits.memory, or --limit-memory."]);
        if (type == ProblemTypes.TaskNeverListens)
            await call.WarnAsync([$"{name}: {ProblemTypes.TaskNeverListens.Advice}"]);
        // A full disk or a missing folder is on one host.
        if (culprit is { Status.State: TaskState.Rejected, NodeId.Value: { Length: > 0 } id })
        {
            var query = EngineClient.Query("/nodes", ("filters", EngineClient.Filters(Flags.Filters(null, ("id", id)))));
            await call.WarnAsync((await ReadOptionalAsync<Node>(query, stop)).Where(node => node.Id == culprit.NodeId)
                .Select(node => $"The node {NodeFaults.NameOf(node)} rejected {name}.{TaskSlotKey.From(culprit)}."));
        }

        var image = template.ContainerSpec?.Image;
        if (image is not null && type == ProblemTypes.TaskImageMissing
            && await FindSimilarImageAsync(CellFormat.Image(image, noTrunc: false), stop) is { } similar)
            await call.WarnAsync([$"Did you mean {similar}?"]);
        var service = new ServiceSpec { Name = name, TaskTemplate = template };
        if (culprit?.Status.ContainerStatus is { ContainerId.Length: > 0 })
            await WriteLastLinesAsync($"{name}.{TaskSlotKey.From(culprit)}", service, culprit.Id, stop);
    }

    private async Task WriteLastLinesAsync(string name, ServiceSpec service, TaskId task, CancellationToken stop)
    {
        if (await TaskLogTail.ReadAsync(call, Stack, service, task, stop) is not { Count: > 0 } lines)
            return;
        var id = CellFormat.Id(task.Value, noTrunc: !call.Shell.ErrorIsTerminal);
        await call.WarnAsync([$"Last lines of {name} (full log: orch service logs {id}):", .. lines.Select(l => $"  | {l}")]);
        if (Stack is not null && !HasNamedCause && lines.Any(RefusedLoginPlan.IsRefusal))
            await ExplainLoginAsync(Stack, stop);
    }

    private Task<IReadOnlyList<Service>> ReadServicesAsync(string stack, CancellationToken stop)
    {
        var filters = EngineClient.Filters(Flags.Filters(null, ("label", $"{StackSpec.NamespaceLabel}={stack}")));
        return ReadOptionalAsync<Service>(EngineClient.Query("/services", ("filters", filters)), stop);
    }

    private async Task ExplainLoginAsync(string stack, CancellationToken stop)
    {
        var services = await ReadServicesAsync(stack, stop);
        var volumes = await ReadOptionalAsync(() => call.Client.OwnedVolumesAsync(stop));
        var lines = RefusedLoginPlan.Describe(stack, services, volumes.Select(one => one.Volume));
        HasNamedCause = lines.Count > 0;
        await call.WarnAsync(lines);
    }

    private async Task<string?> FindSimilarImageAsync(string image, CancellationToken stop)
    {
        var tags = (await ReadOptionalAsync<ImageSummary>("/images/json", stop)).SelectMany(i => i.RepoTags).ToList();
        var name = ImageReference.TryParse(image, out var parsed, out _) ? parsed!.Familiar : image;
        return tags.Contains(name, StringComparer.Ordinal) ? null : Spelling.Nearest(name, tags);
    }

    /// <summary>One address is enough for the routing mesh, so the workers of a large cluster are listed only if they matter.</summary>
    /// <param name="troubled">The nodes with a condition, or that restrict published ports.</param>
    private async Task<IReadOnlyList<Node>> ReadNodesAsync(List<Service> services, IEnumerable<Node> troubled, CancellationToken stop)
    {
        if (!services.Exists(s => s.Endpoint.Ports.Count > 0))
            return [];
        var needsAll = services.Exists(s => PortWarningPlan.Conflicts(s, troubled).Any() || s.Endpoint.Ports.Any(MayDiffer));
        var filters = needsAll ? null : EngineClient.Filters(Flags.Filters(null, ("role", "manager")));
        var nodes = await ReadOptionalAsync<Node>(EngineClient.Query("/nodes", ("filters", filters)), stop);
        return [.. nodes.OrderBy(NodeFaults.NameOf, StringComparer.Ordinal)];

        // A worker of the last release does not know a port's rule.
        bool MayDiffer(PortConfig port) => port.PublishMode == "host" || port.Allow.Count > 0
            || troubled.Any(node => new NodePort(node, port).Reach != PortReach.Open);
    }

    private Task<IReadOnlyList<T>> ReadOptionalAsync<T>(string path, CancellationToken stop) =>
        ReadOptionalAsync(() => call.Client.GetAsync<IReadOnlyList<T>>(path, stop));

    /// <summary>Reads details that must not change the verdict. A failure is a warning.</summary>
    private async Task<IReadOnlyList<T>> ReadOptionalAsync<T>(Func<Task<IReadOnlyList<T>>> read)
    {
        try
        {
            return await read();
        }
        catch (Exception e) when (e is EngineException or EngineUnreachableException)
        {
            await call.WarnAsync([$"WARNING: some details are missing: {e.Message}"]);
            return [];
        }
    }
}
