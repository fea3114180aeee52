using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Tests.Unit.Manager.Api;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Users;

/// <summary>
/// A cluster behind its API, with the deployer <c>ci</c> of the stack <c>shop</c>, the viewer <c>eve</c>, and an admin's stack <c>bank</c>.
/// JSON is written with single quotes.
/// </summary>
internal sealed class UserScene
{
    internal const string Digest = "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
    internal const string Shop = "'com.docker.stack.namespace':'shop'";
    internal const string Bank = "'com.docker.stack.namespace':'bank'";

    private const string WebDigest = "sha256:ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff";

    private static readonly UserAuthority Authority = UserIssuer.CreateAuthority(TimeProvider.System.GetUtcNow());

    private readonly RightsAdmission rights;

    internal UserScene()
    {
        rights = new(() => State, (command, _, _) => Task.FromResult(Write(command)), null);
        Node.Apply = Propose;
        Node.Pin = (image, _, _) => Task.FromResult(image.Split(':')[0] is "web" or "auth" ? new ResolvedTag(WebDigest) : null);
    }

    internal Scene Scene { get; } = new();

    internal FakeNode Node { get; } = new();

    internal ClusterState State => Scene.State;

    /// <summary>Runs once, after the leader has judged a command and before that command is applied.</summary>
    internal Action? Interleave { get; set; }

    internal static async Task<UserScene> CreateAsync(params string[] grants)
    {
        var scene = new UserScene();
        scene.Add(new() { Name = "ci", Role = UserRole.Deployer, Stacks = ["shop"], Grants = [.. grants.Select(UserGrants.Normalize)] });
        scene.Add(new() { Name = "eve", Role = UserRole.Viewer });
        scene.Add(new() { Name = "eu", Role = UserRole.Deployer, Stacks = ["shop_eu"] });
        await scene.AdminAsync("PUT", "/orch/registry", "{'Route':'registry.example'}");
        await scene.AdminAsync("PUT", "/orch/stacks/bank", $$$"""
            {'Networks':[{'Name':'bank_net','Labels':{ {{{Bank}}} }}],
             'Secrets':[{'Name':'bank_key','Data':'c2VjcmV0','Labels':{ {{{Bank}}} }}],
             'Configs':[{'Name':'bank_conf','Data':'aHVudGVyMg==','Labels':{ {{{Bank}}} }}],
             'Services':[{'Name':'bank_db','Labels':{ {{{Bank}}},'orch.routes':'bank.example,*.apps.example'},
               'EndpointSpec':{'Ports':[{'TargetPort':5432,'PublishedPort':5432,'PublishMode':'host'}]},
               'TaskTemplate':{'Networks':[{'Target':'bank_net','Aliases':['db']}],'ContainerSpec':{'Image':'bank_db@{{{Digest}}}',
                 'Env':['PASSWORD=hunter2'],'Mounts':[{'Type':'volume','Source':'shop_archive','Target':'/data'}]} } }]}
            """);
        return scene;
    }

    /// <summary>The JSON of a service of the stack <c>shop</c>, with more members at each level.</summary>
    internal static string Service(string container = "", string task = "", string service = "", string image = "web:1") =>
        $"{{'Name':'shop_web','Labels':{{{Shop}}},'TaskTemplate':{{'ContainerSpec':{{'Image':'{image}'"
        + $"{More(container)}}}{More(task)}}}{More(service)}}}";

    internal static string Stack(string service) => $"{{'Services':[{service}]}}";

    internal ClusterUser User(string name) => State.UserNamed(name)!.User;

    internal ServiceSpec Spec(string service) => State.ServiceIndex.Named(service)!.Spec;

    internal void Add(UserSpec spec) =>
        Assert.Null(Do(new CreateUser(spec.Name, spec, new($"token of {spec.Name}", "certificate"), Authority) { At = Scene.Now }).Refusal);

    /// <summary>As the leader does. Nothing waits here, so the task is complete.</summary>
    internal Outcome Propose(Command command) => Preflight.Check(State, command) is { } refusal
        ? new(State.Index, refusal)
        : rights.WriteAsync(command, null, default).GetAwaiter().GetResult();

    /// <summary>Applies an entry as it is.</summary>
    internal Outcome Do(Command command)
    {
        var outcome = Scene.Do(command with { Rules = ApplyRules.Newest }).Outcome;
        Node.Current = Scene.State;
        return outcome;
    }

    /// <summary>Creates the tasks, and gives each a container.</summary>
    internal void Run()
    {
        Scene.Settle(ApplyRules.Newest);
        foreach (var task in Scene.Tasks.Where(task => task.Status.State == TaskState.Assigned))
        {
            var status = new ServiceTaskStatus { State = TaskState.Running, ContainerStatus = new() { ContainerId = $"c{task.Id}" } };
            Scene.Report(task, status, ApplyRules.Newest);
        }

        Node.Current = Scene.State;
    }

    /// <param name="user">Null: a client of the unix socket.</param>
    internal Task<ApiCall> SendAsync(string? user, string method, string path, string? body = null)
    {
        var http = new DefaultHttpContext();
        if (user is not null)
            http.Features.Set(UserAccess.Describe(User(user), () => State));
        return ApiCall.SendAsync(Node.Router(), http, method, path, body?.Replace('\'', '"'));
    }

    internal Task<ApiCall> AdminAsync(string method, string path, string? body = null) => SucceedAsync(null, method, path, body);

    internal async Task<ApiCall> SucceedAsync(string? user, string method, string path, string? body = null)
    {
        var call = await SendAsync(user, method, path, body);
        Assert.True(call.Status < 300, call.Text);
        return call;
    }

    /// <summary>The deployer's call fails with this status and text, and changes nothing.</summary>
    internal async Task RefusedAsync(string method, string path, string? body, string expected, int status = 403)
    {
        var before = StateSnapshot.Digest(State with { Index = 0 });
        var call = await SendAsync("ci", method, path, body);
        Assert.Contains(expected, call.Text, StringComparison.Ordinal);
        Assert.Equal((status, before), (call.Status, StateSnapshot.Digest(State with { Index = 0 })));
    }

    private Outcome Write(Command command)
    {
        Interleave?.Invoke();
        Interleave = null;
        return Do(command);
    }

    private static string More(string members) => members.Length == 0 ? "" : $",{members}";
}
