using System.Security.Cryptography;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Api;

/// <summary><c>/orch/registry</c>: the settings, images and tokens of the cluster's registry.</summary>
internal sealed class RegistryApi(ClusterAccess access)
{
    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/orch/registry", Permission.Basic, r => r.ReplyAsync(Status(access.State)));
        router.Map("PUT", "/orch/registry", Permission.Admin, async r => await SetAsync(r, await r.StrictBodyAsync<RegistrySpec>()));
        router.Map("DELETE", "/orch/registry", Permission.Admin, r => SetAsync(r, null));
        router.Map("GET", "/orch/registry/images", Permission.ReadCluster, r => r.ReplyAsync(Images(access.State, r.Query("repository"))));
        router.Map("DELETE", "/orch/registry/images/{name*}", Permission.Admin, RemoveAsync);
        router.Map("GET", "/orch/registry/tokens", Permission.Admin,
            r => r.ReplyAsync<IReadOnlyList<RegistryToken>>([.. (access.State.Registry?.Tokens ?? []).Select(t => t with { Hash = "" })]));
        router.Map("POST", "/orch/registry/tokens", Permission.Admin, CreateTokenAsync);
        router.Map("DELETE", "/orch/registry/tokens/{id}", Permission.Admin, RemoveTokenAsync);
    }

    /// <summary>Without the nodes, which are asked one by one.</summary>
    internal static RegistryStatus Status(ClusterState state) => new()
    {
        Spec = state.Registry?.Spec,
        Repositories = state.Repositories.Count,
        Tags = state.Repositories.Values.Sum(r => r.Tags.Count),
        Manifests = state.Repositories.Values.Sum(r => r.Manifests.Count),
        Size = RegistryContent.Blobs(state).Sum(b => b.Size),
    };

    /// <summary>Every tag, and every manifest that neither a tag nor an index leads to.</summary>
    internal static IReadOnlyList<RegistryTag> Images(ClusterState state, string? only)
    {
        var shown = new List<RegistryTag>();
        foreach (var repository in state.Repositories.Values.Where(r => only is null or "" || r.Name == only))
        {
            shown.AddRange(repository.Tags.Select(t => Shown(repository, t.Key, repository.Manifests[t.Value])));
            var named = repository.Tags.Values.Concat(repository.Manifests.Values.SelectMany(m => m.Manifests))
                .ToHashSet(StringComparer.Ordinal);
            shown.AddRange(repository.Manifests.Values.Where(m => !named.Contains(m.Digest)).Select(m => Shown(repository, "", m)));
        }

        return shown;
    }

    private static RegistryTag Shown(Repository repository, string tag, RegistryManifest manifest) => new()
    {
        Repository = repository.Name, Tag = tag, Digest = manifest.Digest,
        Size = RegistryContent.AllBlobs(repository, manifest).Sum(b => b.Size), PushedAt = manifest.PushedAt,
    };

    private async Task SetAsync(ApiRequest request, RegistrySpec? spec)
    {
        var state = access.State;
        var isNew = state.Registry?.Spec is null && state.Repositories.IsEmpty;
        if (spec is { Strict: null })
            spec = spec with { Strict = state.Registry?.Spec?.Strict ?? state.Registry?.WasStrict ?? (isNew ? true : null) };
        await access.ProposeAsync(new SetRegistry(spec) { At = access.Now }, request);
        await request.ReplyAsync(204);
    }

    private async Task RemoveAsync(ApiRequest request)
    {
        var name = request.Argument("name");
        var at = name.IndexOf('@', StringComparison.Ordinal);
        var end = at >= 0 ? at : name.LastIndexOf(':') is var colon && colon > name.LastIndexOf('/') ? colon : -1;
        if (end < 0)
            throw new ApiException(400, $"'{name}' names a whole repository: add :TAG or @DIGEST");
        var before = access.State.Repositories.GetValueOrDefault(name[..end]);
        await access.ProposeAsync(new RemoveManifest(name[..end], name[(end + 1)..], Cascade: true) { At = access.Now }, request);
        var after = access.State.Repositories.GetValueOrDefault(name[..end]);
        await request.ReplyAsync(new RegistryRemoveReply
        {
            Untagged = [.. (before?.Tags.Keys ?? []).Except(after?.Tags.Keys ?? [], StringComparer.Ordinal)
                .Select(t => $"{name[..end]}:{t}")],
            Deleted = [.. (before?.Manifests.Keys ?? []).Except(after?.Manifests.Keys ?? [], StringComparer.Ordinal)],
        });
    }

    private async Task CreateTokenAsync(ApiRequest request)
    {
        var wanted = await request.StrictBodyAsync<RegistryToken>();
        if (wanted.ExpiresAt is not null)
            throw new ApiException(400, "ExpiresAt: a registry's token does not expire; a user does: orch user create --expires");
        var secret = RegistryTokens.Write(RandomNumberGenerator.GetBytes(24));
        var token = wanted with
        {
            Id = ClusterAccess.NewId()[..12], Hash = RegistryTokens.Hash(secret), IsStackPattern = null, ExcludedStacks = null,
        };
        await access.ProposeAsync(new CreateRegistryToken(token) { At = access.Now }, request);
        await request.ReplyAsync(new RegistryTokenReply { Id = token.Id, Token = secret }, 201);
    }

    private async Task RemoveTokenAsync(ApiRequest request)
    {
        await access.ProposeAsync(new RemoveRegistryToken(request.Argument("id")) { At = access.Now }, request);
        await request.ReplyAsync(204);
    }
}
