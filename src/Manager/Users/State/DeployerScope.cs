using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.State;

/// <summary>The objects and names that belong to a deployer in one state.</summary>
/// <param name="deployer">Its patterns cover the previews, unless <see cref="PatternRights"/> has decided otherwise.</param>
internal sealed class DeployerScope(ClusterState state, UserSpec deployer)
{
    private readonly UserSpec user = deployer.Covers is null ? PatternRights.WithPreviews(deployer, state) : deployer;

    internal ClusterState State => state;

    internal UserSpec User => user;

    /// <summary>Apply judges an entry with the rules of release 0.11.0. No change of the policy may alter that result.</summary>
    internal bool IsInApply { get; init; }

    /// <summary>See <see cref="Command.OwnImages"/>.</summary>
    internal IReadOnlyList<string> OwnImages { get; init; } = [];

    private HashSet<string> BackupSecrets => field ??= BackupSecretUsers.ListNames(state);

    /// <summary>Passes over all services, so it is made only for a change that names a volume or an image.</summary>
    internal UsedNames Used => field ??= new(this);

    internal bool OwnsService(ServiceId id) => state.Services.GetValueOrDefault(id) is { } service && user.Owns(service.Spec.Labels);

    /// <summary>Whether the network is the user's own, or one that it was granted.</summary>
    internal bool HasNetwork(Network network) =>
        network.Ingress || user.Owns(network.Labels) || UserGrants.Allow(user, $"{UserGrants.Network}:{network.Name}");

    /// <summary>The same for a secret or a config.</summary>
    internal bool HasPayload(StoredPayload payload) =>
        user.Owns(payload.Content.Labels) || UserGrants.Allow(user, $"{payload.Noun}:{payload.Content.Name}");

    /// <summary>Such a secret belongs to the backups, whichever stack's label it has.</summary>
    internal bool OpensBackups(StoredPayload payload) => !IsInApply && payload is Secret && BackupSecrets.Contains(payload.Content.Name);

    /// <summary>A pattern comes last, so that it takes no name from a stack that exists.</summary>
    internal string? StackOf(string name) => StackNames.FromName(state, name, user.Stacks)
        ?? user.Stacks.Select(entry => StackPattern.FindStack(entry, name)).OfType<string>().MinBy(stack => stack.Length);

    internal bool OwnsName(string name) => StackOf(name) is { } stack && user.HasStack(stack);

    /// <summary>Whether the volume has an owner, and that is one of the user's stacks. Null if it has none.</summary>
    /// <param name="name">The result of <see cref="NameTemplates.Expand"/>.</param>
    internal bool? OwnsVolume(string name) => state.HasOwners
        ? Ownership.Find(state, Ownership.Volume, name) is [_, ..] owners ? owners.TrueForAll(owner => user.HasStack(owner.Stack)) : null
        : state.Volumes.GetValueOrDefault(name)?.Options is { } options && StackNames.FromLabels(options.Labels) is { } creator
            ? user.HasStack(creator)
            : null;

    /// <summary>Whether the volume is one of the user's stacks: by its owner, or else by its name.</summary>
    /// <param name="name">The result of <see cref="NameTemplates.Expand"/>.</param>
    internal bool HasVolume(string name) => OwnsVolume(name) switch
    {
        null => OwnsName(name) && !Used.IsForeignVolume(name),
        true when !IsInApply && IsOwnedInPart(name) => !Used.IsForeignVolume(name),
        { } isOwn => isOwn,
    };

    /// <summary>The owner of <c>data_2</c> does not own all that <c>data_{{.Task.Slot}}</c> can mean.</summary>
    private bool IsOwnedInPart(string name) => Ownership.Find(state, Ownership.Volume, name) is [_, ..] owners
        && !owners.Exists(owner => NameTemplates.Covers(owner.Name, name));

    internal Problem Foreign(string subject) => new("", $"{subject} is not part of a stack of user {user.Name}");

    /// <summary>An object needs the label of one of the user's stacks. A new one also needs a name of that stack.</summary>
    /// <param name="former">The labels that the object had; null for a new one.</param>
    internal IEnumerable<Problem> CheckIdentity(
        string noun, string name, IReadOnlyDictionary<string, string> labels, IReadOnlyDictionary<string, string>? former)
    {
        var (stack, named) = (labels.GetValueOrDefault(StackSpec.NamespaceLabel), StackOf(name));
        if (stack is null || !user.HasStack(stack))
        {
            var wanted = named is not null && user.HasStack(named) ? named : user.ChooseExampleStack();
            var advice = stack is not null && user.MatchesPattern(stack)
                ? $"{stack} is not one of its previews, so deploy that with --expire first"
                : $"deploy it with the stack, or give it the label {StackSpec.NamespaceLabel}={wanted}";
            yield return new("Labels", $"{noun} {name} must be part of a stack of user {user.Name}: {advice}");
        }
        else if (former?.GetValueOrDefault(StackSpec.NamespaceLabel) != stack && named != stack)
        {
            yield return new("Name", named is null
                ? $"the name of {noun} {name} must begin with {stack}_"
                : $"the name of {noun} {name} belongs to stack {named}");
        }
    }
}
