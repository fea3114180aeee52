using System.Security.Cryptography;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Apply;

/// <summary>The look-ups of the present versions of secrets or of configs, by id and by name, and the word for one of them.</summary>
internal sealed record PayloadKind(string Noun, Func<string, StoredPayload?> Find, Func<string, StoredPayload?> Named);

/// <summary>
/// Creates, labels and removes secrets and configs, and resolves services' references to them. The rules and messages are swarmkit's.
/// </summary>
internal static class PayloadSteps
{
    internal static PayloadKind Secrets(Draft draft) => new("secret", id => draft.Secrets.GetValueOrDefault(id), draft.SecretNamed);

    internal static PayloadKind Configs(Draft draft) => new("config", id => draft.Configs.GetValueOrDefault(id), draft.ConfigNamed);

    internal static PayloadKind KindOf(Draft draft, StoredPayload payload) => payload is Secret ? Secrets(draft) : Configs(draft);

    internal static void Create(Draft draft, StoredPayload made, string where)
    {
        if (KindOf(draft, made).Named(made.Content.Name) is not null)
            draft.Refuse(RefusalKind.Conflict, $"{made.Noun} {made.Content.Name} already exists", where);
        else
            draft.Put(made with { CreatedAt = draft.At });
    }

    /// <summary>Changes the labels. The data may be left out; different data is refused.</summary>
    internal static void Update(Draft draft, PayloadKind kind, string id, ulong version, PayloadSpec spec)
    {
        if (FindAtVersion(draft, kind, id, version) is not { } stored)
            return;
        if (spec.Name != stored.Content.Name || OtherData(stored.Content, spec) || !SameTemplating(stored.Content, spec))
            draft.Refuse(RefusalKind.Invalid, "only updates to Labels are allowed");
        else
            draft.Put(With(stored, spec.Labels, stored.Content.Data));
    }

    /// <summary>Refuses the entry and returns null unless the payload exists at this object version.</summary>
    internal static StoredPayload? FindAtVersion(Draft draft, PayloadKind kind, string id, ulong version)
    {
        if (kind.Find(id) is not { } stored)
            draft.Refuse(RefusalKind.NotFound, $"{kind.Noun} {id} not found");
        else if (stored.Version.Index != version)
            draft.Refuse(RefusalKind.OutOfSequence,
                $"update out of sequence: {kind.Noun} {stored.Content.Name} is at version {stored.Version.Index}, not {version}");
        else
            return stored;
        return null;
    }

    internal static StackChange Relabel(Draft draft, StoredPayload stored, IReadOnlyDictionary<string, string> labels)
    {
        var isSame = stored.Content.Labels.Count == labels.Count
            && stored.Content.Labels.All(l => labels.TryGetValue(l.Key, out var value) && value == l.Value);
        if (!isSame)
            draft.Put(With(stored, labels, stored.Content.Data));
        return new(stored.Noun, stored.Content.Name, stored.Id, isSame ? StackAction.Unchanged : StackAction.Updated);
    }

    /// <summary>Removes a payload with its earlier versions, also those that a history names. A retired one is removed alone.</summary>
    internal static void Remove(Draft draft, PayloadKind kind, string id)
    {
        if (WithRetired(draft, kind).Find(id) is not { } stored)
        {
            draft.Refuse(RefusalKind.NotFound, $"{kind.Noun} {id} not found");
            return;
        }

        var users = Users(draft, stored);
        if (users.Count > 0)
        {
            draft.Refuse(RefusalKind.Invalid, $"{kind.Noun} '{stored.Content.Name}' is in use by the following service{(users.Count == 1 ? "" : "s")}: {string.Join(", ", users)}");
            return;
        }

        if (ClusterVolumeSteps.UsersOf(draft, stored) is [var volume, ..])
        {
            draft.Refuse(RefusalKind.Invalid, $"secret '{stored.Content.Name}' is in use by cluster volume {volume}");
            return;
        }

        foreach (var version in IdsWithRetired(draft, stored))
            draft.Remove(StoredKinds.RetiredPayloads, version);
        draft.Remove(stored);
    }

    /// <summary>The names of the services whose spec refers to it, or to an earlier version if it is the present one.</summary>
    internal static IReadOnlyList<string> Users(Draft draft, StoredPayload stored) =>
    [
        .. IdsWithRetired(draft, stored).SelectMany(version => draft.ServiceIndex.References.Using(version).Select(id => draft.Services[id])
                .Where(s => s.Spec.TaskTemplate.ContainerSpec is { } container
                    && (stored is Secret
                        ? container.Secrets.Any(r => r.SecretId == version)
                        : container.Configs.Any(r => r.ConfigId == version))))
            .Select(s => s.Spec.Name).Union(RouteSteps.Users(draft, stored), StringComparer.Ordinal),
    ];

    private static List<string> IdsWithRetired(Draft draft, StoredPayload stored) => draft.State.RetiredPayloads.ContainsKey(stored.Id)
        ? [stored.Id]
        : [stored.Id, .. RetiredPayloadSteps.VersionsOf(draft, stored).Select(p => p.Id)];

    /// <summary>Compares the data, if the wanted spec has any, and the template drivers.</summary>
    internal static bool HasSameContent(PayloadSpec stored, PayloadSpec wanted) =>
        !OtherData(stored, wanted) && (stored.Templating?.Name ?? "") == (wanted.Templating?.Name ?? "");

    internal static bool OtherData(PayloadSpec stored, PayloadSpec wanted) =>
        wanted.Data is { } data && !CryptographicOperations.FixedTimeEquals(stored.Data ?? [], data);

    internal static StoredPayload With(StoredPayload stored, IReadOnlyDictionary<string, string> labels, byte[]? data) => stored switch
    {
        Secret secret => secret with { Spec = secret.Spec with { Labels = labels, Data = data } },
        Config config => config with { Spec = config.Spec with { Labels = labels, Data = data } },
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    /// <summary>
    /// Completes a container's references to have both name and id. Refuses one whose object does not exist or has another name.
    /// </summary>
    internal static ContainerSpec Resolve(Draft draft, ContainerSpec spec, string where)
    {
        if (spec.Secrets.Count + spec.Configs.Count == 0)
            return spec;
        var missing = (Secrets: new List<string>(), Configs: new List<string>());
        var (secrets, configs) = (WithRetired(draft, Secrets(draft)), WithRetired(draft, Configs(draft)));
        var resolved = spec with
        {
            Secrets =
            [
                .. spec.Secrets.Select(r => Find(secrets, r.SecretId, r.SecretName, missing.Secrets) is { } found
                    ? r with { SecretId = found.Id, SecretName = found.Content.Name }
                    : r),
            ],
            Configs =
            [
                .. spec.Configs.Select(r => Find(configs, r.ConfigId, r.ConfigName, missing.Configs) is { } found
                    ? r with { ConfigId = found.Id, ConfigName = found.Content.Name }
                    : r),
            ],
        };
        foreach (var (noun, member, names) in new[] { ("secret", "Secrets", missing.Secrets), ("config", "Configs", missing.Configs) })
        {
            if (names.Count > 0)
                draft.Refuse(RefusalKind.Invalid, $"{noun}{(names.Count == 1 ? "" : "s")} not found: {string.Join(", ", names)}", where,
                    $"TaskTemplate.ContainerSpec.{member}");
        }

        return resolved;
    }

    private static PayloadKind WithRetired(Draft draft, PayloadKind kind) =>
        kind with { Find = id => draft.State.FindPayload(id) is { } found && found.Noun == kind.Noun ? found : null };

    private static StoredPayload? Find(PayloadKind kind, string id, string name, List<string> missing)
    {
        var found = id.Length > 0 ? kind.Find(id) : kind.Named(name);
        if (found is not null && (name.Length == 0 || found.Content.Name == name))
            return found;
        missing.Add(found is not null ? $"{name} (the id {id} is {kind.Noun} {found.Content.Name}'s)" : name.Length > 0 ? name : id);
        return null;
    }

    private static bool SameTemplating(PayloadSpec stored, PayloadSpec wanted) =>
        wanted.Templating is null || (stored.Templating?.Name ?? "") == wanted.Templating.Name;
}
