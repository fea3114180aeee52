using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Unit.Manager.Users;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Previews;

/// <summary>A cluster behind its API, whose deployer <c>ci</c> has the stack <c>shop</c>.</summary>
internal sealed class ExpiryScene(UserScene users)
{
    internal static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    internal UserScene Users => users;

    internal ClusterState State => users.State;

    internal static async Task<ExpiryScene> CreateAsync() => new(await UserScene.CreateAsync());

    internal static Dictionary<string, string> Label(string stack) => new() { [StackSpec.NamespaceLabel] = stack };

    /// <param name="stack">Null for an external volume.</param>
    internal static Mount Volume(string name, string? stack) => new()
    {
        Type = "volume", Source = name, Target = $"/{string.Concat(name.Where(char.IsAsciiLetter))}",
        VolumeOptions = stack is null ? null : new() { Labels = Label(stack) },
    };

    internal static ServiceSpec Service(string stack, params Mount[] mounts) => Scene.Spec($"{stack}_web") with
    {
        Labels = Label(stack), TaskTemplate = new() { ContainerSpec = new() { Image = "web:1", Mounts = mounts } },
    };

    /// <summary>A stack with one service, which mounts the stack's volume <c>data</c>.</summary>
    internal static StackSpec Stack(string stack, TimeSpan? lifetime) =>
        new() { ExpireAfter = lifetime, Services = [Service(stack, Volume($"{stack}_data", stack))] };

    internal Task<ApiCall> SendAsync<T>(string method, string path, T body, string? user = null) =>
        users.SendAsync(user, method, path, System.Text.Encoding.UTF8.GetString(ModelJson.Write(body)));

    internal async Task DeployAsync(string stack, StackSpec spec, string? user = null)
    {
        var call = await SendAsync("PUT", $"/orch/stacks/{stack}", spec, user);
        Assert.True(call.Status < 300, call.Text);
        users.Run();
    }

    internal async Task RefusedAsync(string stack, StackSpec spec, string reason)
    {
        var before = State.Lifetimes;
        var call = await SendAsync("PUT", $"/orch/stacks/{stack}", spec);
        Assert.Contains(reason, call.Text, StringComparison.Ordinal);
        Assert.Same(before, State.Lifetimes);
    }

    internal async Task RemoveAsync(string stack, string query = "", string? user = null)
    {
        await users.SucceedAsync(user, "DELETE", $"/orch/stacks/{stack}{query}");
        StopTasks();
    }

    internal void Expire(string stack)
    {
        users.Do(new ExpireStack(stack, State.Lifetimes[stack].Revision) { At = users.Scene.Now, By = ExpiryPlan.Author });
        StopTasks();
    }

    /// <summary>Stores the leader's steps until it has none. Every node has listed no data.</summary>
    internal void Advance(string stack, TimeSpan elapsed = default)
    {
        var progress = State.Nodes.Keys.ToDictionary(node => node, _ => new NodeProgress(2));
        for (var steps = 0; State.Lifetimes.GetValueOrDefault(stack) is { } lifetime; steps++)
        {
            Assert.InRange(steps, 0, 5);
            if (new StackRemovalPlan(State, lifetime, users.Scene.Now).Plan(progress, elapsed) is not { } step)
                return;
            Assert.Null(users.Do(step).Refusal);
        }
    }

    private void StopTasks()
    {
        users.Scene.Settle(ApplyRules.Newest);
        users.Scene.Obey();
        users.Run();
    }
}
