using System.Collections.Immutable;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Changes the settings, tokens and repositories of the cluster's registry.</summary>
internal static class RegistrySteps
{
    /// <summary>The maximum number of manifests in all repositories together. Every manager keeps their records in memory.</summary>
    internal const int MaxManifests = 50_000;

    internal const int MaxTokens = 1000;

    /// <summary>The refusal is stored in the state, so its text must stay as release 0.10.0 writes it.</summary>
    private const string NeedsRelease = "the cluster's registry needs orch 0.5.0 or later on every manager: upgrade them first";

    internal static void Set(Draft draft, SetRegistry command)
    {
        if (IsTooOld(draft))
            return;
        if (command.Spec is { } spec)
        {
            foreach (var service in draft.Services.Values.Where(s => !s.PendingDelete && UsesPort(s, spec.Port)))
                draft.Refuse(RefusalKind.Conflict,
                    $"port {spec.Port} is already in use by service '{service.Spec.Name}': choose another port", "Port");
        }

        if (draft.Refused is not null)
            return;
        draft.RecordChange(new RegistryChange("registry", "registry", ""),
            command.Spec is null ? ChangeKind.Removed : draft.Registry?.Spec is null ? ChangeKind.Created : ChangeKind.Updated);
        var setup = draft.Registry ?? new(null);
        draft.Registry =
            setup with { Spec = command.Spec, WasStrict = command.Spec is null ? setup.Spec?.Strict ?? setup.WasStrict : null };
    }

    internal static void Create(Draft draft, CreateRegistryToken command)
    {
        if (IsTooOld(draft))
            return;
        var setup = draft.Registry ?? new(null);
        if (setup.Tokens.Count >= MaxTokens)
            draft.Refuse(RefusalKind.Conflict, $"there are {MaxTokens} tokens already: remove some with \"orch registry token rm\"");
        else if (setup.Tokens.Any(t => t.Id == command.Token.Id))
            draft.Refuse(RefusalKind.Conflict, $"token {command.Token.Id} already exists");
        if (draft.Refused is not null)
            return;
        draft.RecordChange(new RegistryChange("registry-token", command.Token.Id, command.Token.Name), ChangeKind.Created);
        draft.Registry = setup with
        {
            Tokens = [.. setup.Tokens.Append(command.Token with { CreatedAt = draft.At }).OrderBy(t => t.Id, StringComparer.Ordinal)],
        };
    }

    internal static void Remove(Draft draft, RemoveRegistryToken command)
    {
        if (draft.Registry is not { } setup || setup.Tokens.FirstOrDefault(t => t.Id == command.Id) is not { } token)
        {
            draft.Refuse(RefusalKind.NotFound, $"no such token: {command.Id}");
            return;
        }

        draft.RecordChange(new RegistryChange("registry-token", token.Id, token.Name), ChangeKind.Removed);
        draft.Registry = setup with { Tokens = [.. setup.Tokens.Where(t => t.Id != command.Id)] };
    }

    internal static void Put(Draft draft, PutManifest command)
    {
        if (IsTooOld(draft))
            return;
        var repository = draft.Repositories.GetValueOrDefault(command.Repository) ?? new(command.Repository);
        var isNew = !repository.Manifests.ContainsKey(command.Manifest.Digest);
        if (draft.Registry?.Spec is null)
            draft.Refuse(RefusalKind.Conflict, "the cluster's registry is off");
        else if (isNew && draft.Repositories.Values.Sum(r => r.Manifests.Count) >= MaxManifests)
            draft.Refuse(RefusalKind.Conflict,
                $"the registry has {MaxManifests} manifests, the most that it can hold: remove images with \"orch registry rm\"");
        foreach (var missing in command.Manifest.Manifests.Where(m => !repository.Manifests.ContainsKey(m)))
            draft.Refuse(RefusalKind.Invalid, $"manifest {missing} is not in repository {command.Repository}");
        if (draft.Refused is not null)
            return;
        draft.Repositories = draft.Repositories.SetItem(command.Repository, repository with
        {
            Manifests = isNew
                ? repository.Manifests.Add(command.Manifest.Digest, command.Manifest with { PushedAt = draft.At })
                : repository.Manifests,
            Tags = repository.Tags.SetItems(command.Tags.Select(t => KeyValuePair.Create(t, command.Manifest.Digest))),
        });
    }

    internal static void Remove(Draft draft, RemoveManifest command)
    {
        var isTag = !command.Reference.Contains(':');
        if (draft.Repositories.GetValueOrDefault(command.Repository) is not { } repository
            || repository.Find(command.Reference) is not { } manifest)
        {
            draft.Refuse(RefusalKind.NotFound, $"{command.Repository}{(isTag ? ":" : "@")}{command.Reference} is not in the registry");
            return;
        }

        if (isTag)
            repository = repository with { Tags = repository.Tags.Remove(command.Reference) };
        if (!isTag && repository.Manifests.Values.FirstOrDefault(m => m.Manifests.Contains(manifest.Digest)) is { } index)
        {
            draft.Refuse(RefusalKind.Conflict,
                $"index {index.Digest} of repository {command.Repository} names this manifest: remove the index first");
            return;
        }

        if (!isTag)
            repository = Without(repository, manifest.Digest);
        if (command.Cascade)
            repository = WithoutUnreferenced(repository, manifest);
        draft.RecordChange(new RegistryChange("registry-image", manifest.Digest, $"{command.Repository}{(isTag ? ":" : "@")}{command.Reference}"),
            ChangeKind.Removed);
        draft.Repositories = repository.Manifests.IsEmpty
            ? draft.Repositories.Remove(command.Repository)
            : draft.Repositories.SetItem(command.Repository, repository);
    }

    private static Repository Without(Repository repository, string digest) => repository with
    {
        Manifests = repository.Manifests.Remove(digest),
        Tags = repository.Tags.RemoveRange(repository.Tags.Where(t => t.Value == digest).Select(t => t.Key)),
    };

    /// <summary>Removes the manifest unless a tag or an index still leads to it, and then what it alone led to.</summary>
    private static Repository WithoutUnreferenced(Repository repository, RegistryManifest former)
    {
        var pending = new Stack<RegistryManifest>([former]);
        while (pending.TryPop(out var next))
        {
            if (repository.Tags.ContainsValue(next.Digest) || repository.Manifests.Values.Any(m => m.Manifests.Contains(next.Digest)))
                continue;
            repository = Without(repository, next.Digest);
            foreach (var loose in repository.Manifests.Values.Where(m => next.Manifests.Contains(m.Digest) || m.Subject == next.Digest))
                pending.Push(loose);
        }

        return repository;
    }

    private static bool UsesPort(Service service, int port) =>
        (service.Spec.EndpointSpec?.Ports ?? []).Concat(service.Endpoint.Ports).Any(p => p.PublishedPort == port && p.Protocol == "tcp");

    private static bool IsTooOld(Draft draft)
    {
        if (draft.Has(ApplyChanges.Registry))
            return false;
        draft.Refuse(RefusalKind.Invalid, NeedsRelease);
        return true;
    }
}
