using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Api;

/// <summary>The API of a manager of two nodes that checks and applies its proposals, for the client <see cref="Client"/>.</summary>
public abstract class AppliedApiScene
{
    private protected static readonly Dictionary<string, string> InShop = new() { [StackSpec.NamespaceLabel] = "shop" };

    private protected AppliedApiScene() => Node.Apply = command =>
    {
        var outcome = Preflight.Check(State, command) is { } refusal
            ? new(State.Index, refusal)
            : Scene.Do(command with { At = Scene.Now, By = Client, Rules = Rules ?? ApplyRules.InForce(State) }).Outcome;
        Node.Current = State;
        return outcome;
    };

    private protected Scene Scene { get; set; } = new(nodes: 2);
    private protected FakeNode Node { get; } = new();
    private protected string Client { get; set; } = "ann";
    private protected ClusterState State => Scene.State;

    /// <summary>The header <c>X-Registry-Auth</c> of the next requests.</summary>
    private protected RegistryAuth? Login { get; set; }

    /// <summary>The rules of an earlier release, with which the next entries are applied.</summary>
    private protected int? Rules { get; set; }

    private protected string HostHeader { get; set; } = "docker";

    private protected Service Stored(string name) => State.ServiceIndex.Named(name)!;

    private protected Task<ApiCall> SendAsync(string method, string path, string? body = null)
    {
        Node.Current = State;
        var http = new DefaultHttpContext();
        http.Request.Host = new(HostHeader);
        if (Login is not null)
            http.Request.Headers[RegistryAuth.Header] = Login.ToHeader();
        return ApiCall.SendAsync(Node.Router(), http, method, path, body);
    }

    private protected async Task<ApiCall> SucceedAsync(string method, string path, string? body = null)
    {
        var call = await SendAsync(method, path, body);
        Assert.True(call.Status < 300, call.Text);
        return call;
    }

    private protected async Task<string> RefusalAsync(string method, string path, string? body = null) =>
        ModelJson.Read<ErrorReply>((await SendAsync(method, path, body)).Bytes).Message;

    private protected async Task<T> GetAsync<T>(string path) => ModelJson.Read<T>((await SucceedAsync("GET", path)).Bytes);

    private protected Task<ApiCall> CreateAsync(ServiceSpec spec) => SucceedAsync("POST", "/services/create", Json(spec));

    /// <summary>Reads the service, changes its spec and sends it back, as clients do.</summary>
    private protected async Task<ApiCall> UpdateAsync(string name, Func<ServiceSpec, ServiceSpec> change, string query = "")
    {
        var service = await GetAsync<Service>($"/services/{name}");
        return await SucceedAsync("POST", $"/services/{name}/update?version={service.Version.Index}{query}", Json(change(service.Spec)));
    }

    private protected async Task<string[]> DeployAsync(StackSpec stack) =>
        Changes(await SucceedAsync("PUT", "/orch/stacks/shop", Json(stack)));

    /// <summary>Lets the control plane and the nodes work until every update has ended.</summary>
    private protected void Converge()
    {
        for (var round = 0; round < 12; round++)
        {
            Scene.Settle(ApplyRules.InForce(State));
            Scene.Obey();
            Scene.Advance(3);
        }
    }

    private protected void RollBackAutomatically(string name) => Scene.Do(
        new Turn([new RollBackService(Stored(name).Id, Stored(name).SpecVersion.Index, "failed") { At = Scene.Now }])
        {
            At = Scene.Now, Rules = ApplyRules.Newest,
        });

    /// <summary>The data that the service's spec gives to its tasks as its only secret.</summary>
    private protected string SecretOf(string service) => Encoding.UTF8.GetString(
        State.FindPayload(Stored(service).Spec.TaskTemplate.ContainerSpec!.Secrets.Single().SecretId)!.Content.Data!);

    private protected static string[] Changes(ApiCall call) =>
        [.. ModelJson.Read<StackReply>(call.Bytes).Changes.Select(c => $"{c.Kind} {c.Name} {c.Action.ToString().ToLowerInvariant()}")];

    private protected static string Json<T>(T value) => Encoding.UTF8.GetString(ModelJson.Write(value));

    private protected static ServiceSpec With(ServiceSpec spec, Func<ContainerSpec, ContainerSpec> change) =>
        spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = change(spec.TaskTemplate.ContainerSpec!) } };

    private protected static ServiceSpec Using(ServiceSpec spec, string secret) =>
        With(spec, c => c with { Secrets = [new() { SecretName = secret, File = new() { Name = "key" } }] });

    private protected static ServiceSpec Member(string name, string image = "web:1") =>
        Scene.WithImage(Scene.Spec(name), image) with { Labels = InShop };

    /// <summary>The stack <c>shop</c>: the service <c>shop_web</c> with the secret <c>shop_key</c>, and further services.</summary>
    private protected static StackSpec Shop(string password, params ServiceSpec[] more) => new()
    {
        Secrets = [new() { Name = "shop_key", Labels = InShop, Data = Encoding.UTF8.GetBytes(password) }],
        Services = [Using(Member("shop_web"), "shop_key"), .. more],
        Prune = true,
    };
}
