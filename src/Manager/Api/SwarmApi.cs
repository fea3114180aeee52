using System.Security.Cryptography;
using Orchestrator.Manager.Oidc.Api;
using Orchestrator.Manager.Routes.DnsRecords;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Oidc;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Security;

namespace Orchestrator.Manager.Api;

/// <summary><c>/swarm</c>: this node's cluster.</summary>
internal sealed class SwarmApi(ISwarmNode node, ClusterAccess access)
{
    internal ProbeFloatingAddress? Probe { get; init; }

    internal void Map(ApiRouter router)
    {
        router.Map("GET", "/swarm", Permission.Basic, InspectAsync);
        router.Map("POST", "/swarm/init", Permission.Admin, InitAsync);
        router.Map("POST", "/swarm/leave", Permission.Admin, LeaveAsync);
        router.Map("POST", "/swarm/update", Permission.Admin, UpdateAsync);
        router.Map("POST", "/swarm/join", Permission.Admin, JoinAsync);
        router.Map("GET", "/swarm/unlockkey", Permission.Admin, UnlockKeyAsync);
        router.Map("POST", "/swarm/unlock", Permission.Admin, UnlockAsync);
    }

    private async Task InitAsync(ApiRequest request)
    {
        var wanted = await request.BodyAsync<SwarmInitRequest>();
        var id = await node.InitAsync(wanted, request.Stop);
        await request.ReplyAsync(id.Value);
    }

    private async Task InspectAsync(ApiRequest request)
    {
        await access.FreshAsync(request.Stop);
        var state = access.State;
        var swarm = state.Swarm ?? throw new ApiException(503, ClusterAccess.NoManager);
        await request.ReplyAsync(state.Security is not { } security ? swarm : security.Show(swarm)! with
        {
            JoinTokens = new() { Worker = security.Token(NodeRole.Worker).Reveal(), Manager = security.Token(NodeRole.Manager).Reveal() },
        });
    }

    private async Task JoinAsync(ApiRequest request)
    {
        await node.JoinAsync(await request.BodyAsync<SwarmJoinRequest>(), request.Stop);
        await request.ReplyAsync(200);
    }

    private async Task UnlockAsync(ApiRequest request)
    {
        var body = await request.BodyAsync<SwarmUnlockRequest>();
        await node.UnlockAsync(body.UnlockKey ?? "", request.Stop);
        await request.ReplyAsync(200);
    }

    private async Task UnlockKeyAsync(ApiRequest request)
    {
        await access.FreshAsync(request.Stop);
        await request.ReplyAsync(
            new UnlockKeyReply { UnlockKey = access.State.Security?.UnlockKey is { } key ? UnlockKeyText.Write(key) : "" });
    }

    private async Task LeaveAsync(ApiRequest request)
    {
        await node.LeaveAsync(request.Flag("force"), request.Stop);
        await request.ReplyAsync(200);
    }

    private async Task UpdateAsync(ApiRequest request)
    {
        await access.FreshAsync(request.Stop);
        var spec = await request.BodyAsync<SwarmSpec>();
        var state = access.State;
        var before = state.Swarm?.Spec ?? throw new ApiException(503, ClusterAccess.NoManager);
        await CheckDnsProviderAsync(before.Acme, spec.Acme, request.Stop);
        var oidc = spec.Oidc == new OidcConfig() ? null : spec.Oidc ?? before.Oidc;
        await OidcProvider.CheckChangeAsync(before.Oidc, oidc, access.Time, request.Stop);
        var warnings = await CheckFloatingAsync(state, spec, request.Stop);
        var requested = new SecurityRequest(spec)
        {
            WorkerToken = request.Flag("rotateWorkerToken"),
            ManagerToken = request.Flag("rotateManagerToken"),
            UnlockKey = request.Flag("rotateManagerUnlockKey"),
        };
        var change = state.Security is { } security
            ? SecurityPlan.Plan(security, before, requested, access.Now, RandomNumberGenerator.GetBytes)
            : null;
        var kept = spec with
        {
            CaConfig = spec.CaConfig with { SigningCaKey = null }, // the key is stored with the cluster's secrets instead
            Dispatcher = request.Flag("setNodeLostAfter") ? spec.Dispatcher : Dispatcher(before.Dispatcher, spec.Dispatcher),
            Backup = spec.Backup is { To: "" } ? null : spec.Backup ?? before.Backup, // stock clients post the spec back without it
            Oidc = oidc,
        };
        await access.ProposeAsync(new UpdateSwarm(request.Number("version"), kept) { At = access.Now, Security = change }, request);
        if (FindLoginWarning(before.Acme, access.State) is { } warning)
            warnings.Add(warning);
        await (warnings.Count > 0 ? request.ReplyAsync(new ServiceUpdateReply { Warnings = warnings }) : request.ReplyAsync(200));
    }

    /// <summary>Returns the warnings about nodes that cannot hold a new floating address.</summary>
    /// <exception cref="ApiException">Such an address is in use, or no node can hold it.</exception>
    private async Task<List<string>> CheckFloatingAsync(ClusterState state, SwarmSpec spec, CancellationToken stop)
    {
        var plans = await Task.WhenAll((Probe is null ? [] : FloatingAdmissionPlan.ListNew(state, spec.Floating)).Select(async address =>
            FloatingAdmissionPlan.Plan(state, address, await Probe!(state, FloatingAdmissionPlan.ListCandidates(state), address, stop))));
        var refusals = plans.Select(plan => plan.Refusal).OfType<string>().ToList();
        return refusals.Count == 0
            ? [.. plans.SelectMany(plan => plan.Warnings)]
            : throw ClusterAccess.Refused(new(RefusalKind.Invalid, [.. refusals.Select(text => new Problem("Floating", text))]));
    }

    /// <summary>A client knows an untested provider by its name. Only a manager can read the login of a tested one.</summary>
    private string? FindLoginWarning(AcmeConfig? before, ClusterState state)
    {
        if (state.Swarm?.Spec.Acme is not { DnsProvider: { } provider } acme || !DnsProviders.HasApi(provider))
            return null;
        var isChanged = provider != before?.DnsProvider || acme.DnsEnv != before.DnsEnv || acme.DnsRecords != before.DnsRecords;
        return isChanged ? ProviderCheck.FindLoginWarning(provider, state.SecretData(acme.DnsEnv), access.Time) : null;
    }

    /// <exception cref="ApiException">The provider or its image changes, and cannot work.</exception>
    private async Task CheckDnsProviderAsync(AcmeConfig? before, AcmeConfig? wanted, CancellationToken stop)
    {
        var (provider, image) = (wanted?.DnsProvider ?? before?.DnsProvider, wanted?.DnsImage ?? before?.DnsImage);
        if (provider is null or "" || wanted?.DnsHook is not null || (provider, image) == (before?.DnsProvider, before?.DnsImage))
            return;
        var lexicon = new Lexicon(image == "" ? null : image, access.Manager.OwnClient, access.Time);
        var secret = access.State.SecretData(wanted?.DnsEnv ?? before?.DnsEnv);
        if (await ProviderCheck.FindProblemAsync(provider, secret, lexicon, access.Time, stop) is { } problem)
            throw new ApiException(400, ControlCharacters.Escape(problem));
    }

    /// <summary>Stock clients post the settings back without the time until a node is lost, and others with its default.</summary>
    private static SwarmDispatcherOptions Dispatcher(SwarmDispatcherOptions before, SwarmDispatcherOptions wanted) =>
        wanted.NodeLostAfter is null || wanted.NodeLostAfter == before.Shown().NodeLostAfter
            ? wanted with { NodeLostAfter = before.NodeLostAfter }
            : wanted;
}
