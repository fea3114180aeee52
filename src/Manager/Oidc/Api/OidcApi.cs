using System.Text;
using Duende.IdentityModel;
using Duende.IdentityModel.Client;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Oidc.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Oidc;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Oidc.Api;

/// <summary>
/// Begins and finishes logins through the provider. A client never sends an ID token: the manager fetches it for a code, so only managers
/// know the client secret.
/// </summary>
/// <param name="requireCluster">Throws a <see cref="ClusterUnavailableException"/> if no manager runs here.</param>
/// <param name="self">Returns this manager's id.</param>
public sealed class OidcApi(Func<ICluster> requireCluster, Func<NodeId> self, CallAudit audit, TimeProvider time)
{
    /// <summary>Anybody can make these calls, and each holds a connection to the provider.</summary>
    internal const int MaxCalls = 64;

    private const int MaxBodyBytes = 16 << 10;

    private int calls;

    internal Func<OidcConfig, HttpMessageHandler> Connect { get; init; } = OidcProvider.Connect;

    public OidcLogins Logins => new(
        FindProvider, request => RunAsync<LoginRequest, LoginStart>(request, StartAsync),
        request => RunAsync<LoginGrant, LoginResult>(request, FinishAsync));

    /// <summary>The provider compares it with the URI that the admin has registered.</summary>
    private static string RedirectUri(ApiRequest request) => $"https://{request.Http.Request.Host}{OidcConfig.CallbackPath}";

    private static bool WantsGroups(ClusterState state) => state.Users.Values.Any(stored => stored.User.Spec.OidcGroup is not null);

    private static async Task<LoginStart> StartAsync(ApiRequest request, LoginRequest wanted, ClusterState state, OidcProvider provider)
    {
        var scope = await provider.ChooseScopeAsync(WantsGroups(state), request.Stop);
        return wanted.IsDevice
            ? await provider.AuthorizeDeviceAsync(scope, request.Stop)
            : await provider.AuthorizeAsync(scope, RedirectUri(request), wanted.Port, request.Stop);
    }

    private string? FindProvider() => requireCluster().Current.Swarm?.Spec.Oidc is { } config ? new Uri(config.Issuer).Host : null;

    /// <summary>A slow body holds no call's place. The leader is asked first, so that a cluster without one uses up no code.</summary>
    private async Task<T> RunAsync<TBody, T>(ApiRequest request, Func<ApiRequest, TBody, ClusterState, OidcProvider, Task<T>> step)
    {
        request.BodyLimit = MaxBodyBytes;
        var body = await request.StrictBodyAsync<TBody>();
        try
        {
            if (Interlocked.Increment(ref calls) > MaxCalls)
                throw new ApiException(503, $"{MaxCalls} logins are waiting for the provider: try again");
            var state = await requireCluster().FreshAsync(request.Stop);
            var config = state.Swarm?.Spec.Oidc ?? throw new ApiException(
                404, "this cluster has no single sign-on: ask an admin for a token, and set ORCH_TOKEN");
            var secret = state.SecretData(config.Secret) is { } data ? Encoding.UTF8.GetString(data).Trim() : null;
            using var provider = new OidcProvider(config, secret, Connect(config), time);
            return await step(request, body, state, provider);
        }
        catch (ClusterUnavailableException unavailable)
        {
            throw new ApiException(503, unavailable.Message, inner: unavailable);
        }
        finally
        {
            Interlocked.Decrement(ref calls);
        }
    }

    private async Task<LoginResult> FinishAsync(ApiRequest request, LoginGrant grant, ClusterState state, OidcProvider provider)
    {
        if (grant.Code.Length == 0 || grant.Verifier.Length == 0)
            throw new ApiException(400, "a login needs its Code and its Verifier");
        var tokens = await provider.RedeemAsync(grant, RedirectUri(request), request.Stop);
        if (tokens.IsError)
            return new() { IsTooFrequent = tokens.Error == OidcConstants.TokenErrors.SlowDown };
        var identity = await IdentifyAsync(state, provider, grant, tokens, request.Stop);
        var plan = LoginPlan.Create(state.Users.Values.Select(stored => stored.User), identity, grant.User, time.GetUtcNow());
        if (plan.Refusal is { } refusal)
        {
            audit.RecordRefusal(request.Http, AuditRecord.StrangerPrefix + identity.Person, "log in");
            throw new ApiException(403, ControlCharacters.Escape(refusal));
        }

        return plan.Users is [var user]
            ? await BeginSessionAsync(request, state, user, identity.Person)
            : new() { Choices = [.. plan.Users.Select(one => one.Spec.Name)] };
    }

    private async Task<OidcIdentity> IdentifyAsync(
        ClusterState state, OidcProvider provider, LoginGrant grant, TokenResponse tokens, CancellationToken stop)
    {
        var discovery = await provider.DiscoverAsync(stop);
        var nonce = grant.IsDevice ? null : OidcProvider.Challenge(grant.Verifier);
        var rules = new IdTokenRules(
            discovery.Issuer!, state.Swarm!.Spec.Oidc!.Client, discovery.KeySet!.RawData!, nonce, time.GetUtcNow());
        var claims = await rules.ValidateAsync(tokens.IdentityToken);
        var needsUserInfo = OidcIdentity.NeedsUserInfo(claims, WantsGroups(state));
        return OidcIdentity.Read(claims, needsUserInfo ? await provider.ReadUserInfoAsync(tokens.AccessToken, stop) : null);
    }

    private async Task<LoginResult> BeginSessionAsync(ApiRequest request, ClusterState state, ClusterUser user, string person)
    {
        var (now, hosts) = (time.GetUtcNow(), state.Users[user.Id].Login.Hosts);
        var managers = UserIssuer.ListManagers(state, self());
        var (credentials, login) = UserIssuer.Issue(state.UserAuthority!, user.Spec.Name, hosts, managers, now);
        var until = user.Spec.ExpiresAt is { } end && end < now + UserSession.Lifetime ? end : now + UserSession.Lifetime;
        var session = new UserSession(person, until, login.TokenHash, login.CertificateHash);
        var command = new BeginSession(user.Id, user.Version.Index, state.Swarm!.Spec.Oidc!.Registration, session)
        {
            At = now, By = (user with { Session = session }).CallerName, ClientAddress = CallAudit.FindAddress(request.Http),
        };
        var outcome = await requireCluster().ProposeAsync(command, request.Stop);
        return outcome.Refusal is { } refusal
            ? throw ClusterAccess.Refused(refusal)
            : new() { User = user.Spec.Name, Credentials = credentials };
    }
}
