using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// Decides whether a user may make a change. It judges the objects that the command has changed, not the request: references are resolved
/// by then, and a rollback or a secret's new version is checked like a deploy. A command or an object that is not named here is refused.
/// </summary>
/// <remarks>A change in this directory needs no capability, and must not take effect if <see cref="DeployerScope.IsInApply"/>.</remarks>
internal static class UserPolicy
{
    internal static List<Problem> Check(
        UserSpec user, Command command, ClusterState before, ClusterState after, IEnumerable<ObjectChange> changes)
    {
        // The first client that asks for the private CA's certificate creates that CA, whatever its role.
        if (user.Role == UserRole.Admin || command is SetPrivateCa)
            return [];
        return user.HasPatterns
            ? CheckWithPatterns(user, command, before, after, changes)
            : CheckCommand(user, command, before, after, changes);
    }

    /// <summary>Under an unused name a deployer stores settings, and starts nothing but a preview.</summary>
    private static List<Problem> CheckWithPatterns(
        UserSpec user, Command command, ClusterState before, ClusterState after, IEnumerable<ObjectChange> changes)
    {
        var preparing = PatternRights.WithUnusedNames(user, () => before);
        if (command is ChangeStackEnv or CreateSecret or UpdateSecret or RemoveSecret or CreateConfig or UpdateConfigLabels or RemoveConfig
            or ReplacePayload or RemoveStack)
            return CheckCommand(preparing, command, before, after, changes);
        user = PatternRights.WithPreviews(user, before);
        if (command is not DeployStack { Name: var stack, Spec.ExpireAfter: { } lifetime }
            || user.HasStack(stack) || !preparing.HasStack(stack))
            return CheckCommand(user, command, before, after, changes);

        // The rules about shared names have to see the new stack as the deployer's.
        after = after with { Lifetimes = after.Lifetimes.SetItem(stack, new(stack, lifetime, command.At) { Owner = user.Name }) };
        return CheckCommand(PatternRights.WithPreviews(user, before, stack), command, before, after, changes);
    }

    private static List<Problem> CheckCommand(
        UserSpec user, Command command, ClusterState before, ClusterState after, IEnumerable<ObjectChange> changes)
    {
        if (user.Role == UserRole.Deployer && command is BackUpVolume or VerifyVolume or RestoreVolume or CancelRestore
            && RightsFence.IsInForce(command.Rules))
            return [.. BackupRights.Refuse(before, user, (VolumeCommand)command).Select(refusal => new Problem("", refusal))];
        if (user.Role == UserRole.Deployer && FindStackOfSetting(command) is { } named)
            return user.HasStack(named) ? [] : [new("", $"user {user.Name} may not use stack {named}")];
        if (user.Role == UserRole.Deployer && command is PermitOneOff { Permit.ServiceId: var id })
            return new DeployerScope(before, user) is var own && own.OwnsService(id) ? [] : [own.Foreign($"service {id}")];
        if (user.Role != UserRole.Deployer || !IsForDeployers(command))
            return [new("", $"user {user.Name} is a {user.Role.ToWireName()}, and may not make this change")];
        var stack = command switch { DeployStack deploy => deploy.Name, RestoreStack restore => restore.Name, _ => null };
        if (stack is not null && !user.HasStack(stack))
            return [new("", $"user {user.Name} may not use stack {stack}")];
        if (command is RemoveStack { RemovesPreview: true } removal && !user.HasStack(removal.Name))
            return [new("", $"user {user.Name} may not use stack {removal.Name}")];
        var isInApply = !RightsFence.IsInForce(command.Rules);
        var scope = new DeployerScope(before, user with { GetsReleasedTexts = isInApply })
        {
            IsInApply = isInApply, OwnImages = command.OwnImages ?? [],
        };
        return
        [
            .. changes.SelectMany(change => CheckChange(scope, after, change, isOfStack: stack is not null)
                .Select(problem => stack is null ? problem : problem with { Where = $"{Locate(change)}.{problem.Where}".Trim('.') })),
            .. BackupRights.CheckFills(scope, command),
            .. RoutePolicy.CheckOthers(scope, after).ToList() is [_, ..] changed ? changed : RoutePolicy.CheckSharedNames(scope, after),
            .. !scope.IsInApply && FindJob(before, command) is { } job
                ? ServicePolicy.CheckEntry(scope, job, job.Spec.TaskTemplate)
                : [],
        ];
    }

    /// <summary>The job that a command runs, or whose schedule it pauses or resumes.</summary>
    private static Service? FindJob(ClusterState state, Command command) => command switch
    {
        RunJob run => state.Services.GetValueOrDefault(run.Id),
        ControlUpdate control when state.Services.GetValueOrDefault(control.Id) is { Spec.Mode.IsJob: true } job => job,
        _ => null,
    };

    /// <summary>The stack of a command that changes no spec, and that each of its deployers may give.</summary>
    private static string? FindStackOfSetting(Command command) => command switch
    {
        ChangeStackEnv change => change.Stack,
        SetMaintenance set => set.Stack,
        SetStackStopped set => set.Stack,
        RepeatDeploy repeat => repeat.Stack,
        _ => null,
    };

    private static bool IsForDeployers(Command command) => command is CreateService or UpdateService or ControlUpdate or RemoveService
        or RestoreService or DeployStack or RestoreStack or CreateNetwork or RemoveNetwork or CreateSecret or UpdateSecret or RemoveSecret
        or CreateConfig or UpdateConfigLabels or RemoveConfig or ReplacePayload or RunJob or CancelRun or RemoveStack;

    private static string Locate(ObjectChange change) => (change.After ?? change.Before) switch
    {
        Service service => $"services.{service.Spec.Name}",
        Network network => $"networks.{network.Name}",
        StoredPayload payload => $"{payload.Noun}s.{payload.Content.Name}",
        _ => "",
    };

    /// <param name="isOfStack">A deploy or a rollback removes a service without naming it, so that must not end backups.</param>
    private static IEnumerable<Problem> CheckChange(
        DeployerScope scope, ClusterState after, ObjectChange change, bool isOfStack) => change switch
    {
        { Before: Service old } when !scope.User.Owns(old.Spec.Labels) => [scope.Foreign($"service {old.Spec.Name}")],
        { Before: Network old } when !scope.User.Owns(old.Labels) => [scope.Foreign($"network {old.Name}")],
        { Before: StoredPayload old } when !scope.User.Owns(old.Content.Labels) => [scope.Foreign($"{old.Noun} {old.Content.Name}")],
        { Before: Service old, After: Service { PendingDelete: true } removed } when isOfStack && !scope.IsInApply =>
            VolumeSettingPolicy.Check(scope, after, old, removed),
        { Before: Network or StoredPayload, After: null } or { After: Service { PendingDelete: true } } => [],
        { Before: Service old, After: Service service } when ReferenceEquals(old.Spec, service.Spec) => [],
        { After: Service service } =>
        [
            .. scope.CheckIdentity("service", service.Spec.Name, service.Spec.Labels, (change.Before as Service)?.Spec.Labels),
            .. scope.IsInApply
                ? new ServicePolicy(scope, after, service).CheckInApply()
                : new ServiceChangePolicy(scope, after, change.Before as Service, service).Check(),
        ],
        { Before: Network, After: Network } when !scope.IsInApply => [], // a new subnet has renamed it
        { After: Network network } => [.. scope.CheckIdentity("network", network.Name, network.Labels, null), .. Check(scope, network)],
        { After: StoredPayload payload } => Check(scope, payload),
        { After: ServiceTask task } when scope.OwnsService(task.ServiceId) => [],
        { After: VolumeAction or OwnedVolume { IsBeingFilled: true } } when isOfStack => [], // BackupRights checks a deploy's fills
        { After: ClientAction { Action: StackEnvSteps.SetAction } } when isOfStack => [], // a deploy's variables are those of its stack
        { After: StoredClusterVolume volume } => [new("", $"cluster volume {volume.Name} needs an admin, who creates it and grants it")],
        _ => [new("", $"user {scope.User.Name} may change only services, networks, secrets and configs of its stacks")],
    };

    private static IEnumerable<Problem> Check(DeployerScope scope, Network network)
    {
        if (network.Driver != "overlay" || network.Ingress)
            yield return new("Driver", "only an admin can create a network that is not a plain overlay network");
        // A routed network would put the deployer's packets on the hosts' segment.
        string[] allowed = [NetworkEncryption.Option, NetworkMtu.Option, NetworkSwitch.Multicast.Option];
        foreach (var option in network.Options.Keys.Except(allowed, StringComparer.Ordinal))
            yield return new("Options", $"only an admin can set the option '{option}'");
        if (network.Ipam is not { Config.Count: 0, Driver: "" or "default", Options: null or { Count: 0 } }
            && UserGrants.Refuse(scope.User, "a choice of addresses", UserGrants.Subnets) is { } refusal)
            yield return new("IPAM", refusal);
    }

    /// <summary>A new version has another id, so the former one is found by its name.</summary>
    private static IEnumerable<Problem> Check(DeployerScope scope, StoredPayload payload)
    {
        var spec = payload.Content;
        StoredPayload? former = payload is Secret ? scope.State.SecretNamed(spec.Name) : scope.State.ConfigNamed(spec.Name);
        foreach (var problem in scope.CheckIdentity(payload.Noun, spec.Name, spec.Labels, former?.Content.Labels))
            yield return problem;
        if (former?.Id != payload.Id && scope.OpensBackups(payload)
            && UserGrants.Refuse(scope.User, $"secret {spec.Name} opens the backups of a volume, so its data", UserGrants.Backups) is { } refusal)
            yield return new("Data", refusal);
        if (spec is SecretSpec { Driver.Name.Length: > 0 })
            yield return new("Driver", "only an admin can give a secret a driver");
        if (spec.Labels.ContainsKey(BuildWatch.Marker))
            yield return new("Labels", "only an admin can watch a branch: the managers build and deploy it with their own rights");
    }
}
