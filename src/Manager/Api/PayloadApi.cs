using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary><c>/secrets</c> and <c>/configs</c>. Clients can send a secret's data, but no response contains it.</summary>
internal sealed class PayloadApi(ClusterAccess access)
{
    internal void Map(ClusterRoutes router)
    {
        Map(router, "secret", new PayloadCalls<Secret, SecretSpec>
        {
            All = s => s.Secrets,
            Named = (s, name) => s.SecretNamed(name),
            Shown = Masked,
            Create = (id, spec) => new CreateSecret(id, spec) { At = access.Now },
            Update = (id, version, spec) => new UpdateSecret(id, version, spec) { At = access.Now },
            Remove = id => new RemoveSecret(id) { At = access.Now },
        });
        Map(router, "config", new PayloadCalls<Config, ConfigSpec>
        {
            All = s => s.Configs,
            Named = (s, name) => s.ConfigNamed(name),
            Create = (id, spec) => new CreateConfig(id, spec) { At = access.Now },
            Update = (id, version, spec) => new UpdateConfigLabels(id, version, spec) { At = access.Now },
            Remove = id => new RemoveConfig(id) { At = access.Now },
        });
    }

    /// <summary>The secret without its data.</summary>
    internal static Secret Masked(Secret secret) => secret with { Spec = secret.Spec with { Data = null } };

    internal static IReadOnlyList<T> Filter<T>(IEnumerable<T> all, ApiFilters filters) where T : StoredPayload =>
    [
        .. all.Where(p =>
            filters.Prefix("id", p.Id)
            && filters.Prefix("name", p.Content.Name)
            && filters.Any("names", name => p.Content.Name == name)
            && filters.Labels("label", p.Content.Labels)),
    ];

    private void Map<T, TSpec>(ClusterRoutes router, string noun, PayloadCalls<T, TSpec> calls)
        where T : StoredPayload
        where TSpec : PayloadSpec
    {
        var path = $"/{noun}s";
        router.Map("GET", path, Permission.ReadStack, r =>
        {
            var all = calls.All(access.StateFor(r)).Values;
            return r.ReplyListAsync(Filter(all, r.Filters("id", "label", "name", "names")).Select(calls.Shown));
        });
        router.Map("GET", path + "/{id}", Permission.ReadStack, r => r.ReplyAsync(calls.Shown(Find(r))));
        router.Map("POST", $"{path}/create", Permission.Deploy, async r =>
        {
            _ = access.Manager;
            var spec = await r.BodyAsync<TSpec>();
            var id = ClusterAccess.NewId();
            await access.ProposeAsync(calls.Create(id, spec), r);
            await r.ReplyAsync(new CreatedReply { Id = id }, 201);
        });
        router.Map("POST", path + "/{id}/update", Permission.Deploy, async r =>
        {
            var found = Find(r);
            var version = r.Number("version");
            var spec = await r.BodyAsync<TSpec>();
            var relabelled = spec.Data is [] ? spec with { Data = null } : spec; // some clients send the data that they lack as empty
            await access.ProposeAsync(
                DeployedStack(found, spec) is { } stack
                    ? Replace(found, version, spec) with { DeployedStack = stack }
                    : calls.Update(found.Id, version, relabelled),
                r);
            await r.ReplyAsync(200);
        });
        router.Map("PUT", "/orch" + path + "/{id}/data", Permission.Deploy, async r =>
        {
            var data = (await r.StrictBodyAsync<PayloadData>()).Data;
            var found = Find(r);
            var replace = Replace(found, found.Version.Index, found.Content with { Data = data });
            await r.ReplyAsync(await new PlannedRequest(access, r, replace).ProposeStackAsync());
        });
        router.Map("DELETE", path + "/{id}", Permission.Deploy, async r =>
        {
            var found = Find(r);
            await access.ProposeAsync(calls.Remove(found.Id), r);
            await r.ReplyAsync(204);
        });

        T Find(ApiRequest request)
        {
            var (state, reference) = (access.StateFor(request), request.Argument("id"));
            return state.FindPayload(reference) as T // also a retired version, which a spec may name
                ?? ClusterLookup.Payload(calls.All(state), calls.Named(state, reference), reference, noun);
        }
    }

    /// <summary>
    /// The stock client's <c>stack deploy</c> sends a stack's changed secret as an update, and then each service with the secret's present
    /// id. Returns the stack of such a request. Any other update of the Engine API may change only labels, as in Docker.
    /// </summary>
    private static string? DeployedStack(StoredPayload stored, PayloadSpec wanted) =>
        stored.Content.Labels.GetValueOrDefault(StackSpec.NamespaceLabel) is { } stack && StackSteps.InStack(wanted.Labels, stack)
        && wanted.Data is not null && !PayloadSteps.HasSameContent(stored.Content, wanted)
            ? stack
            : null;

    private ReplacePayload Replace(StoredPayload stored, ulong version, PayloadSpec spec) =>
        new(stored.Id, version, ClusterAccess.NewId()) { At = access.Now, Secret = spec as SecretSpec, Config = spec as ConfigSpec };

    /// <summary>The operations that differ between secrets and configs.</summary>
    private sealed class PayloadCalls<T, TSpec>
    {
        internal required Func<ClusterState, BTreeMap<string, T>> All { get; init; }
        internal required Func<ClusterState, string, T?> Named { get; init; }

        /// <summary>The object as clients see it.</summary>
        internal Func<T, T> Shown { get; init; } = payload => payload;

        internal required Func<string, TSpec, Command> Create { get; init; }
        internal required Func<string, ulong, TSpec, Command> Update { get; init; }
        internal required Func<string, Command> Remove { get; init; }
    }
}
