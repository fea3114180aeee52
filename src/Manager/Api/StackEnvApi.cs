using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>The variables of a stack. They do not depend on its other objects, so they exist before a deploy and after a removal.</summary>
internal sealed class StackEnvApi(ClusterAccess access)
{
    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/orch/stacks/{name}/env", Permission.ReadStack, ListAsync);
        router.Map("POST", "/orch/stacks/{name}/env", Permission.Deploy, ChangeAsync);
    }

    private Task ListAsync(ApiRequest request)
    {
        var stack = StackApi.Name(request);
        var stored = access.State.StackEnvs.GetValueOrDefault(stack) ?? new() { Stack = stack };
        var others = stored.Authors?.Where(author => author.Value != request.User?.Spec.Name).ToDictionary();
        var lifetime = access.State.Lifetimes.GetValueOrDefault(stack) is { } own && own.IsDeployed(access.State) ? own : null;
        var inputs = InputRecordPlan.ReadPresent(access.State, stack);
        return request.ReplyAsync(stored with
        {
            Authors = others?.Count > 0 ? others : null, Inputs = KeptTextPlan.AddTo(inputs, access.State, stack),
            ExpireAfter = lifetime?.ExpireAfter, ExpiresAt = lifetime?.Deadline, IsUnused = null,
        });
    }

    private async Task ChangeAsync(ApiRequest request)
    {
        var stack = StackApi.Name(request);
        await access.ProposeAsync(new ChangeStackEnv(stack, await request.StrictBodyAsync<StackEnvChange>()) { At = access.Now }, request);
        await request.ReplyAsync(204);
    }
}
