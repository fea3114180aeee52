using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Unit.Manager.Api;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

/// <summary>Deploys stacks with Compose's dialect through the second of three nodes.</summary>
public abstract class ComposeScene : AppliedApiScene
{
    private protected ComposeScene() => (Scene, Node.Self) = (new(nodes: 3), new("node-2"));

    private protected static ServiceSpec Service(string name, params string[] networks) => Scene.On(Scene.Spec(name), networks) with
    {
        Labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = name.Split('_')[0], [Dialect.Label] = "compose" },
    };

    private protected static StackSpec Stack(params ServiceSpec[] services) =>
        new() { Services = services, Paths = new() { Dialect = "compose" } };

    /// <summary>A stack with the service <c>web</c> on a network that it declares.</summary>
    private protected static StackSpec Declaring(string stack, string network, string? subnet = null)
    {
        var labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = stack };
        var ipam = subnet is null ? null : new Ipam { Config = [new() { Subnet = subnet }] };
        return Stack(Service($"{stack}_web", network)) with { Networks = [new() { Name = network, Labels = labels, Ipam = ipam }] };
    }

    /// <summary>Returns the deploy's lines and warnings.</summary>
    private protected async Task<string> UpAsync(StackSpec stack, string query = "")
    {
        var reply = ModelJson.Read<StackReply>((await SucceedAsync("PUT", PathOf(stack) + query, Json(stack))).Bytes);
        Converge();
        return string.Join('\n', reply.Plan!.Mounts.Concat(reply.Warnings));
    }

    private protected async Task RefusedAsync(StackSpec stack, string reason) =>
        Assert.Contains(reason, await RefusalAsync("PUT", PathOf(stack), Json(stack)), StringComparison.Ordinal);

    private protected List<ServiceTask> Running => [.. Scene.Tasks.Where(task => task.Status.State == TaskState.Running)];

    private static string PathOf(StackSpec stack) => $"/orch/stacks/{stack.Services[0].Labels[StackSpec.NamespaceLabel]}";
}
