using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// Decides what a deployer may do with backups. It replaces or makes only volumes of its stacks, and reads those that it may mount.
/// It uses the repositories of their settings, so it chooses neither a place on a host nor a secret.
/// </summary>
internal static class BackupRights
{
    internal const string OnlyAdmin = "only an admin can name a repository or a node";

    internal static IEnumerable<string> Refuse(ClusterState state, UserSpec user, VolumeCommand command)
    {
        IEnumerable<string?> refusals = command switch
        {
            RestoreVolume restore =>
            [
                restore.From is null && IsOwnNode(state, restore) ? null : OnlyAdmin,
                .. restore.Parts().Select(part => RefuseChange(state, user, part.Name)),
                .. restore.Parts().Select(part => part.SourceVolume).OfType<string>().Select(name => RefuseRead(state, user, name)),
            ],
            BackUpVolume { IsInit: true } => ["only an admin can continue without the snapshots that have vanished"],
            BackUpVolume { With: { } others } => others.Prepend(command.Name).Select(name => RefuseChange(state, user, name)),
            _ => [RefuseChange(state, user, command.Name)],
        };
        return refusals.OfType<string>();
    }

    /// <summary>The grant gives the data of the stack's backups to new volumes, and allows nothing else.</summary>
    internal static string? RefuseDataFrom(UserSpec user, string stack) => user.HasStack(stack)
        ? null
        : UserGrants.Refuse(user, $"--data-from {stack}, which copies the data of that stack,", $"{UserGrants.DataFrom}:{stack}");

    internal static IEnumerable<Problem> CheckFills(DeployerScope scope, Command command) =>
        from fill in (command as DeployStack)?.Fills ?? []
        let refusal = scope.HasVolume(fill.Name)
            ? RefuseDataFrom(scope.User, fill.SourceStack)
            : scope.Foreign($"volume {fill.Name}").Message
        where refusal is not null
        select new Problem("", refusal);

    /// <summary>Only a record says whose a volume is. A shared repository may have any names.</summary>
    internal static string? RefuseRead(ClusterState state, UserSpec user, string volume) => Owns(state, user, volume) ? null
        : UserGrants.Refuse(user, $"volume {volume} is not one of the user's stacks, and", $"{UserGrants.Volume}:{volume}");

    /// <summary>A restore may make a new volume with a name of the deployer's stacks.</summary>
    internal static string? RefuseChange(ClusterState state, UserSpec user, string volume) =>
        new DeployerScope(state, user).HasVolume(volume)
            ? null
            : $"volume {volume} is not part of a stack of user {user.Name}. "
                + $"The name of a new volume begins with {user.ChooseExampleStack()}_";

    /// <summary>The node of the source is no choice: only it can read a repository that is a folder.</summary>
    private static bool IsOwnNode(ClusterState state, RestoreVolume restore) =>
        restore.Node is null || restore.Node == state.Volumes.GetValueOrDefault(restore.SourceVolume ?? restore.Name)?.Primary;

    private static bool Owns(ClusterState state, UserSpec user, string volume) =>
        state.Volumes.ContainsKey(volume) && new DeployerScope(state, user).HasVolume(volume);
}
