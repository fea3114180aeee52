using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Previews;

namespace Orchestrator.Manager.Previews.State;

/// <summary>Holds every change of a preview to the <see cref="PreviewRules"/>, whichever client or user makes it.</summary>
internal static class PreviewAdmission
{
    internal static IReadOnlyList<Problem> Check(ClusterState state, Command command)
    {
        if (command is DeployStack deploy && IsOfPreview(state, deploy) && CheckRequest(state, deploy) is [_, ..] problems)
            return problems;
        if (!Concerns(state, command))
            return [];

        // The result has what a request leaves open: the specs of a rollback, kept settings, and the objects that ids mean.
        var after = CommandApplier.DryRun(state, command).State;
        var changed = (
            from change in after.Services.ChangesSince(state.Services)
            where change.After is { PendingDelete: false } && !ReferenceEquals(change.Before?.Spec, change.After.Spec)
            from stack in new[] { change.Before, change.After }.Select(StackOf).Distinct(StringComparer.Ordinal)
            where StackLifetime.IsPreview(after, stack)
            from problem in Check(after, stack, change.After!.Spec).Concat(PreviewPorts.Check(after, stack, change.After!.Spec))
            select command is DeployStack or RestoreStack ? At(change.After!.Spec, problem) : problem).ToList();
        if (command is RestoreStack restore && after.Deploys.GetValueOrDefault(restore.Name)?.Pending is { } waiting)
            changed.AddRange(waiting.Spec.Services.SelectMany(spec => Check(after, restore.Name, spec), At));
        return [.. changed.Distinct()];
    }

    /// <summary>A deploy that the stack's lifetime refuses has no other problem: its specs were made for another kind of stack.</summary>
    internal static Refusal? CheckLifetime(ClusterState state, Command command)
    {
        if (command is not DeployStack deploy)
            return null;
        var user = deploy.UserId is { } id ? state.Users.GetValueOrDefault(id)?.User.Spec : null;
        if (user is not null && LifetimeRights.Refuse(state, user, deploy) is { } denial)
            return new(RefusalKind.Denied, [new("", denial)]);
        return LifetimeSteps.RefuseDeploy(state, deploy.Name, deploy.Spec.ExpireAfter) is { } conflict
            ? new(RefusalKind.Conflict, [new("", conflict)])
            : null;
    }

    /// <summary>For a refused command: the likely cause, if a client that knows no previews has sent production's specs.</summary>
    internal static IReadOnlyList<Problem> Explain(ClusterState state, Command command) =>
        command is DeployStack { Spec.ExpireAfter: null } deploy && StackLifetime.IsPreview(state, deploy.Name)
            ? [new("", $"stack {deploy.Name} is a preview: deploy it with \"orch stack deploy\", which adapts the file")]
            : [];

    private static bool IsOfPreview(ClusterState state, DeployStack deploy) =>
        deploy.Spec.ExpireAfter is not null || StackLifetime.IsPreview(state, deploy.Name);

    private static bool Concerns(ClusterState state, Command command)
    {
        return command switch
        {
            DeployStack deploy => IsOfPreview(state, deploy) || deploy.Spec.Services.Any(HasLabel),
            RestoreStack restore => StackLifetime.IsPreview(state, restore.Name),
            CreateService create => HasLabel(create.Spec),
            UpdateService update => IsStored(update.Id) || (!update.Rollback && HasLabel(update.Spec)),
            RestoreService restore => IsStored(restore.Id),
            _ => false,
        };

        bool HasLabel(ServiceSpec spec) => StackLifetime.IsPreview(state, StackNames.FromLabels(spec.Labels));

        bool IsStored(ServiceId id) => state.Services.TryGetValue(id, out var service) && HasLabel(service.Spec);
    }

    /// <summary>A deploy with a migration stores only some of its specs at once, and Apply may refuse it with a vaguer reason.</summary>
    private static List<Problem> CheckRequest(ClusterState state, DeployStack deploy) =>
    [
        .. new PreviewRules(new(deploy.Name)).Check(deploy.Spec with { Services = [] }),
        .. deploy.Spec.Services.SelectMany(spec => Check(state, deploy.Name, spec), At),
    ];

    private static IEnumerable<Problem> Check(ClusterState state, string stack, ServiceSpec spec)
    {
        var named = spec with
        {
            Networks = [.. spec.Networks.Select(WithName)],
            TaskTemplate = spec.TaskTemplate with { Networks = [.. spec.TaskTemplate.Networks.Select(WithName)] },
        };
        return new PreviewRules(new(stack)).Check(named).ToList() is [_, ..] problems ? problems : CheckOtherStacks(state, stack, spec);

        NetworkAttachmentConfig WithName(NetworkAttachmentConfig attachment) =>
            attachment with { Target = state.Networks.GetValueOrDefault(new(attachment.Target))?.Name ?? attachment.Target };
    }

    /// <summary>Another stack may have chosen a name that looks like the preview's.</summary>
    private static IEnumerable<Problem> CheckOtherStacks(ClusterState state, string stack, ServiceSpec spec) =>
    [
        .. from host in PreviewRules.ListHosts(spec).Distinct(StringComparer.Ordinal)
           let users = state.RouteIndex.ByHost.GetValueOrDefault(host)?.Keys ?? []
           where users.Any(id => state.RouteIndex.ByService[id].Stack != stack)
           select new Problem("Orch.Routes", $"another stack has the host name {host}: rename the preview"),
        .. from use in OwnershipSteps.Volumes(spec)
           where Ownership.Find(state, Ownership.Volume, use.Name).Exists(owner => owner.Stack != stack)
           select new Problem("TaskTemplate.ContainerSpec.Mounts", $"another stack has the volume {use.Name}: rename the preview"),
    ];

    private static string? StackOf(Service? service) => service is null ? null : StackNames.FromLabels(service.Spec.Labels);

    private static Problem At(ServiceSpec spec, Problem problem) => problem with { Where = $"services.{spec.Name}.{problem.Where}" };
}
