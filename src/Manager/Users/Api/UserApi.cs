using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Quotas;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Manager.Users.Api;

/// <summary><c>/orch/users</c>: the cluster's users and their credentials. <c>/orch/whoami</c>: the caller's own name and rights.</summary>
internal sealed class UserApi(ISwarmNode node, ClusterAccess access)
{
    internal void Map(ApiRouter router)
    {
        router.Map("GET", "/orch/whoami", Permission.Basic, request => request.ReplyAsync(request.User?.User is { } caller
            ? caller.Spec with { ExpiresAt = caller.ValidUntil, Oidc = caller.Session?.Person }
            : new() { Name = request.Http.Features.Get<ICallerFeature>()?.Name ?? "", Role = UserRole.Admin }));
        var routes = new ClusterRoutes(router, access);
        routes.Map("GET", "/orch/whoami/registry-token", Permission.Build, ShowRegistryTokenAsync);
        routes.Map("GET", "/orch/whoami/quota", Permission.Basic, request => request.ReplyAsync(
            CountUse(access.State.Users.GetValueOrDefault(request.User?.User.Id ?? "")) ?? new()));
        routes.Map("GET", "/orch/whoami/scope", Permission.Deploy, request => request.ReplyAsync(
            request.Deployer is { } deployer ? UserScopePlan.Describe(access.State, deployer.Spec) : new()));
        routes.Map("GET", "/orch/users", Permission.Admin, request => request.ReplyAsync<IReadOnlyList<ClusterUser>>(
            [.. access.State.Users.Values.Select(Show).OrderBy(user => user.Spec.Name, StringComparer.Ordinal)]));
        routes.Map("POST", "/orch/users/create", Permission.Admin, CreateAsync);
        routes.Map("GET", "/orch/users/{name}", Permission.Admin, request => request.ReplyAsync(Show(Find(request))));
        routes.Map("POST", "/orch/users/{name}/update", Permission.Admin, UpdateAsync);
        routes.Map("POST", "/orch/users/{name}/rotate", Permission.Admin, RotateAsync);
        routes.Map("DELETE", "/orch/users/{name}", Permission.Admin, RemoveAsync);
    }

    private static UserSpec Normalize(UserSpec spec) => spec with
    {
        Stacks = [.. spec.Stacks.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)],
        Grants = [.. spec.Grants.Select(UserGrants.Normalize).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)],
        Constraints = spec.Constraints is [_, ..] constraints ? [.. constraints.Distinct(StringComparer.Ordinal)] : null,
        Quota = spec.Quota == QuotaAmounts.None ? null : spec.Quota,
        Oidc = spec.Oidc is [_, ..] address ? address.ToLowerInvariant() : null,
        OidcGroup = spec.OidcGroup is [_, ..] ? spec.OidcGroup : null,
    };

    private static void Require(IReadOnlyList<Problem> problems)
    {
        if (problems.Count > 0)
            throw ClusterAccess.Refused(new(RefusalKind.Invalid, problems));
    }

    /// <summary>Only for a new user: an update of one that has expired keeps its time.</summary>
    private Problem[] CheckExpiry(UserSpec spec) =>
        spec.ExpiresAt <= access.Now ? [new("ExpiresAt", $"it has passed: this manager's time is {access.Now.UtcDateTime:u}")] : [];

    private ClusterUser Show(StoredUser stored) => stored.User with
    {
        LastUse = access.State.UserUses.GetValueOrDefault(stored.User.Id), QuotaUse = CountUse(stored),
    };

    private QuotaUse? CountUse(StoredUser? stored) =>
        stored?.User.Spec.Quota is null ? null : new QuotaCount(access.State, stored, access.Now).Count();

    private Task ShowRegistryTokenAsync(ApiRequest request)
    {
        var state = access.State;
        if (request.User?.User is not { } caller || !state.Users.ContainsKey(caller.Id))
            throw new ApiException(400, "this client is no user: create a token with \"orch registry token create\"");
        return request.ReplyAsync(new RegistryTokenReply { Id = caller.CallerName, Token = UserRegistryTokens.Derive(state, caller) });
    }

    private StoredUser Find(ApiRequest request)
    {
        var (state, name) = (access.State, request.Argument("name"));
        return state.UserNamed(name) ?? state.Users.GetValueOrDefault(name) ?? throw new ApiException(404, $"user {name} not found");
    }

    private async Task CreateAsync(ApiRequest request)
    {
        await access.FreshAsync(request.Stop);
        var wanted = await request.StrictBodyAsync<UserRequest>();
        var (state, spec) = (access.State, Normalize(wanted.Spec ?? new()));
        Require([.. UserValidation.Check(spec), .. CheckExpiry(spec), .. UserValidation.CheckHosts(wanted.Hosts)]);
        var authority = state.UserAuthority ?? UserIssuer.CreateAuthority(access.Now);
        var managers = UserIssuer.ListManagers(state, access.Manager.Self);
        var (credentials, login) = UserIssuer.Issue(authority, spec.Name, wanted.Hosts, managers, access.Now);
        await StoreLoginAsync(new CreateUser(ClusterAccess.NewId(), spec, login, authority) { At = access.Now }, request);
        await (spec.UsesOidc ? request.ReplyAsync(204) : request.ReplyAsync(credentials, 201));
    }

    private async Task UpdateAsync(ApiRequest request)
    {
        var (user, version, sent) = (Find(request).User, request.Number("version"), await request.StrictBodyAsync<UserSpec>());
        sent = sent with { Oidc = sent.Oidc ?? user.Spec.Oidc, OidcGroup = sent.OidcGroup ?? user.Spec.OidcGroup };
        var spec = Normalize(sent.Role == UserRole.Deployer
            ? sent with { Constraints = sent.Constraints ?? user.Spec.Constraints, Quota = sent.Quota ?? user.Spec.Quota }
            : sent);
        Require(UserValidation.Check(spec));
        await access.ProposeAsync(new UpdateUser(user.Id, version, spec) { At = access.Now }, request);
        await request.ReplyAsync(204);
    }

    private async Task RotateAsync(ApiRequest request)
    {
        var wanted = await request.StrictBodyAsync<UserRequest>();
        Require(wanted.Spec is null ? UserValidation.CheckHosts(wanted.Hosts) : [new("Spec", "a rotation keeps the spec")]);
        var (state, stored) = (access.State, Find(request));
        var authority = state.UserAuthority ?? throw new ApiException(404, $"user {stored.User.Spec.Name} not found");
        var hosts = wanted.Hosts.Count > 0 ? wanted.Hosts : stored.Login.Hosts;
        var managers = UserIssuer.ListManagers(state, access.Manager.Self);
        var (credentials, login) = UserIssuer.Issue(authority, stored.User.Spec.Name, hosts, managers, access.Now);
        await StoreLoginAsync(new RotateUser(stored.User.Id, login) { At = access.Now }, request);
        await (stored.User.Spec.UsesOidc ? request.ReplyAsync(204) : request.ReplyAsync(credentials));
    }

    private async Task RemoveAsync(ApiRequest request)
    {
        await access.ProposeAsync(new RemoveUser(Find(request).User.Id) { At = access.Now }, request);
        await request.ReplyAsync(204);
    }

    /// <summary>A script uses the credentials at once, so the port must be open, with their hosts in its certificate.</summary>
    private async Task StoreLoginAsync(Command command, ApiRequest request)
    {
        var outcome = await access.ProposeAsync(command, request);
        await node.WaitForUserPortAsync(outcome.Index, request.Stop);
    }
}
