using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Manager.Oidc.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Oidc;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Tests.Unit.Manager.Users;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Oidc;

/// <summary>The users of <see cref="UserScene"/> with a provider, the person <c>ann</c>, and the deployers' group <c>dev</c>.</summary>
internal sealed class OidcScene
{
    internal static readonly OidcConfig Config = new() { Issuer = FakeProvider.Issuer, Client = FakeProvider.Client };

    private readonly ApiRouter router = ApiCall.Router();

    private OidcScene(UserScene users)
    {
        Users = users;
        var audit = new CallAudit(NullLogger.Instance, Time) { Recorded = Recorded.Add };
        var logins = new OidcApi(() => users.Node, () => users.Node.Self, audit, Time) { Connect = _ => Provider }.Logins;
        router.Map("POST", "/start", Permission.Basic, async request => await request.ReplyAsync(await logins.StartAsync(request)));
        router.Map("POST", "/finish", Permission.Basic, async request => await request.ReplyAsync(await logins.FinishAsync(request)));
        Provider.Claims["exp"] = Seconds(TimeSpan.FromDays(30));
    }

    internal UserScene Users { get; }

    internal FakeProvider Provider { get; } = new();

    internal FakeTimeProvider Time { get; } = new(Scene.Start);

    internal List<AuditedCall> Recorded { get; } = [];

    internal static async Task<OidcScene> CreateAsync()
    {
        var scene = new OidcScene(await UserScene.CreateAsync());
        Assert.Null(scene.Configure(Config));
        scene.Users.Add(new() { Name = "ann", Role = UserRole.Admin, Oidc = "ann@shop.example" });
        scene.Users.Add(new() { Name = "dev", Role = UserRole.Deployer, Stacks = ["shop"], OidcGroup = "developers" });
        return scene;
    }

    internal static LoginResult Read(ApiCall call)
    {
        Assert.True(call.Status == 200, call.Text);
        return ModelJson.Read<LoginResult>(call.Bytes);
    }

    internal long Seconds(TimeSpan fromNow) => (Time.GetUtcNow() + fromNow).ToUnixTimeSeconds();

    internal Refusal? Configure(OidcConfig? config, string dashboard = "orch.example")
    {
        var swarm = Users.State.Swarm!;
        var spec = swarm.Spec with { Oidc = config, Proxy = new() { Dashboard = dashboard } };
        return Users.Propose(new UpdateSwarm(swarm.Version.Index, spec) { At = Time.GetUtcNow() }).Refusal;
    }

    /// <summary>The provider now describes a member of these groups.</summary>
    internal void Become(string address, params string[] groups) =>
        (Provider.Claims["email"], Provider.Claims["groups"]) = (address, new System.Text.Json.Nodes.JsonArray([.. groups]));

    internal Task<ApiCall> SendAsync<T>(string path, T body)
    {
        var http = new DefaultHttpContext { Request = { Host = new("orch.example") } };
        return ApiCall.SendAsync(router, http, "POST", path, System.Text.Encoding.UTF8.GetString(ModelJson.Write(body)));
    }

    internal async Task<LoginStart> StartAsync(LoginRequest? request = null) =>
        ModelJson.Read<LoginStart>((await SendAsync("/start", request ?? new())).Bytes);

    /// <param name="meanwhile">Runs when the provider has the login's nonce.</param>
    internal async Task<ApiCall> TryLogInAsync(string? user = null, Action? meanwhile = null)
    {
        var start = await StartAsync();
        Provider.Claims["nonce"] = $"{QueryHelpers.ParseQuery(new Uri(start.Url).Query)["nonce"]}";
        meanwhile?.Invoke();
        return await SendAsync("/finish", new LoginGrant { Code = "code", Verifier = start.Verifier, User = user });
    }

    internal async Task<UserCredentials> LogInAsync(string? user = null) => Read(await TryLogInAsync(user)).Credentials!;

    internal ClusterUser? Find(UserCredentials credentials) =>
        UserAccess.FindUser(Users.State, RegistryTokens.Hash(credentials.Token), isToken: true);
}
