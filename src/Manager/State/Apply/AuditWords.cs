using System.Diagnostics;
using System.Text.Json.Nodes;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Gives a client's change the words of the command that its user has typed, and the stack of its object.</summary>
/// <remarks>Apply depends on the results, so a change after a release needs a capability.</remarks>
internal static class AuditWords
{
    private const int MaxDetailLength = 256;

    /// <summary>The action of a command that changes no watched object of that type.</summary>
    /// <param name="before">The state before the entry.</param>
    internal static ClientAction? Describe(ClusterState before, Command command) => command switch
    {
        RemoveStack remove => new("stack", "remove", remove.Name, remove.Name),
        RepeatDeploy repeat => new("stack", "deploy", repeat.Stack, repeat.Stack) { Detail = "no change" },
        LogOutUser logout => new("user", "logout", logout.Id, before.Users[logout.Id].User.Spec.Name),
        _ => null,
    };

    /// <param name="change">Null for the action of the command itself.</param>
    internal static ClientAction Reword(ClientAction action, ClusterState before, Command command, ObjectChange? change)
    {
        var (verb, detail) = (command, change) switch
        {
            (RotateUser, _) => ("rotate", null),
            (CreateUser or UpdateUser, { After: ClusterUser now }) =>
                (null, DescribeRights((change.Before as ClusterUser)?.Spec, now.Spec)),
            (UpdateService { Rollback: true } or RestoreService, { After: Service }) => ("rollback", null),
            (UpdateService, { Before: Service old, After: Service now }) => DescribeUpdate(old.Spec, now.Spec),
            (ControlUpdate control, { After: Service }) => (Name(control.Action), null),
            (UpdateNode, { Before: Node old, After: Node now }) => DescribeUpdate(old.Spec, now.Spec),
            (UpdateSwarm { Security.Security: var now }, _) when before.Security is { } old && ListRotated(old, now) is [_, ..] keys =>
                ("rotate", keys),
            (UpdateSwarm, { Before: Swarm old, After: Swarm now }) => (null, ListSettings(old.Spec, now.Spec)),
            (ResumeSwarm, { After: Swarm }) => ("resume", null),
            (ChangeStackEnv env, _) => (null, ListNames(env.Change)),
            (DeployStack { Spec.Variables: { } set }, { After: ClientAction }) => (null, ListNames(new() { Set = set })),
            _ => default((string?, string?)),
        };
        return action with
        {
            Action = verb ?? action.Action,
            Detail = detail ?? action.Detail,
            Stack = action.Stack ?? FindStack(action, before, change?.After ?? change?.Before),
        };
    }

    private static string? FindStack(ClientAction action, ClusterState before, object? changed) => changed switch
    {
        Service service => StackNames.FromLabels(service.Spec.Labels),
        Network network => StackNames.FromLabels(network.Labels),
        StoredPayload payload => StackNames.FromLabels(payload.Content.Labels),
        StoredClusterVolume volume => StackNames.FromLabels(volume.Request.Labels),
        _ => action.Type switch
        {
            "stack" => action.Name,
            "volume" => StackNames.FromName(before, action.Name),
            _ => null,
        },
    };

    private static (string? Verb, string? Detail) DescribeUpdate(ServiceSpec old, ServiceSpec now)
    {
        var (from, to) = (old.Mode.Replicated?.Replicas ?? 1, now.Mode.Replicated?.Replicas ?? 1);
        if (from != to && SpecEquivalence.IsSame(old with { Mode = now.Mode }, now))
            return ("scale", FormattableString.Invariant($"replicas from {from} to {to}"));
        var forced = old with { TaskTemplate = old.TaskTemplate with { ForceUpdate = now.TaskTemplate.ForceUpdate } };
        var isRestart = old.TaskTemplate.ForceUpdate != now.TaskTemplate.ForceUpdate && SpecEquivalence.IsSame(forced, now);
        return (isRestart ? "restart" : null, null);
    }

    private static (string? Verb, string? Detail) DescribeUpdate(NodeSpec old, NodeSpec now) => (
        old.Role == now.Role ? null : now.Role == NodeRole.Manager ? "promote" : "demote",
        old.Availability == now.Availability ? null : $"availability {now.Availability.ToWireName()}");

    private static string ListRotated(ClusterSecurity old, ClusterSecurity now)
    {
        (string Name, bool IsReplaced)[] parts =
        [
            ("the workers' join token", old.WorkerSecret != now.WorkerSecret),
            ("the managers' join token", old.ManagerSecret != now.ManagerSecret),
            ("the unlock key", old.UnlockKey is { } key && now.UnlockKey is { } next && !key.AsSpan().SequenceEqual(next)),
            ("the CA", old.Rotation is null && now.Rotation is not null),
        ];
        return string.Join(" and ", parts.Where(part => part.IsReplaced).Select(part => part.Name));
    }

    /// <summary>The names of the settings that differ, such as <c>Oidc.Issuer</c>; null if none does.</summary>
    private static string? ListSettings(SwarmSpec old, SwarmSpec now)
    {
        var (before, after) = (List(old), List(now));
        var names = after.Except(before).Concat(before.Except(after)).Select(setting => setting.Key).Distinct(StringComparer.Ordinal);
        return string.Join(' ', names.Order(StringComparer.Ordinal)) is [_, ..] text ? CommandText.Cut(text, MaxDetailLength) : null;

        static List<KeyValuePair<string, string>> List(SwarmSpec spec) =>
        [
            .. from section in JsonNode.Parse(ModelJson.Write(spec))!.AsObject()
               from setting in section.Value as JsonObject ?? []
               select KeyValuePair.Create($"{section.Key}.{setting.Key}", $"{setting.Value?.ToJsonString()}"),
        ];
    }

    /// <summary>The rights that a user has gained and lost, such as <c>+grant view:shop -role viewer</c>; null if none.</summary>
    private static string? DescribeRights(UserSpec? old, UserSpec now)
    {
        var (before, after) = (old is null ? [] : List(old), List(now));
        var changes = after.Except(before, StringComparer.Ordinal).Select(right => $"+{right}")
            .Concat(before.Except(after, StringComparer.Ordinal).Select(right => $"-{right}"));
        return string.Join(' ', changes) is [_, ..] text ? CommandText.Cut(text, MaxDetailLength) : null;

        static List<string> List(UserSpec user) =>
        [
            $"role {user.Role.ToWireName()}", .. user.Stacks.Select(stack => $"stack {stack}"),
            .. user.Grants.Select(grant => $"grant {grant}"),
            .. user.Oidc is { } address ? [$"oidc {address}"] : (string[])[],
            .. user.OidcGroup is { } group ? [$"oidc-group {group}"] : (string[])[],
        ];
    }

    private static string ListNames(StackEnvChange change) =>
        CommandText.Cut(string.Join(' ', change.Set.Concat(change.Remove).Select(variable => variable.Split('=', 2)[0])), MaxDetailLength);

    private static string Name(UpdateAction action) => action switch
    {
        UpdateAction.Pause => "pause",
        UpdateAction.Resume => "resume",
        UpdateAction.Promote => "promote",
        _ => throw new UnreachableException(),
    };
}
