using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Masking;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Api;

/// <summary>
/// The manager's part of the calls that enter a service: it checks the caller's rights and finds the node. The daemon then connects the
/// client with that node.
/// </summary>
public sealed class ServiceEntry(ISwarmNode node, TimeProvider time)
{
    /// <summary>The time for which a connection waits for a task to serve, as during an update.</summary>
    internal static readonly TimeSpan TaskTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly ClusterAccess access = new(node, time);

    /// <summary>Writes the permit of the one-off command in the request's body.</summary>
    public async Task<OneOffOrder> PermitCommandAsync(ApiRequest request)
    {
        var wanted = await request.StrictBodyAsync<OneOffRequest>();
        if (wanted is { Command.Count: 0, Entrypoint: null or "" })
            throw new ApiException(400, "Command: name the program to run");
        if (wanted.Env?.Any(variable => variable?.IndexOf('=') is not > 0 || variable.Contains('\0')) == true)
            throw new ApiException(400, "Env: write each variable as NAME=VALUE, without a NUL character");
        var program = new CallProgram(wanted.Entrypoint is [_, ..] first ? [first, .. wanted.Command] : wanted.Command, wanted.Env ?? []);
        request.Http.Features.Set(program);
        await access.FreshAsync(request.Stop);
        var state = access.State;
        var service = Find(state, request);
        if (request.Deployer is { } deployer)
            UserAccess.DemandEntry(state, deployer.Spec, service, service.Spec.TaskTemplate, $"service {service.Spec.Name}");
        var order = OneOffPlan.Plan(state, service, wanted, new(ClusterAccess.NewId()), access.Manager.Self);
        var permit = new PermitOneOff(OneOffPlan.CreatePermit(order, access.Now))
        {
            At = access.Now, Text = CommandMask.Describe(program.Command, ClusterMasks.For(state).All, state, program.Env),
        };
        await access.ProposeAsync(await new QuotaLeases(access).AddAsync(permit, order, request), request);
        return order;
    }

    /// <summary>Runs a permitted command, which counts against its user's quota for that time.</summary>
    public Task RunCommandAsync(ApiRequest request, OneOffOrder order, Func<Task> run) =>
        new QuotaLeases(access).HoldAsync(order, request, run);

    /// <summary>The containers to try for a forwarded connection. Empty only for a dry run, which waits for no task.</summary>
    public async Task<IReadOnlyList<ForwardOrder>> FindServingAsync(ApiRequest request, bool isDryRun)
    {
        if (request.Number("port") is not (> 0 and <= ushort.MaxValue and var port))
            throw new ApiException(400, "query parameter 'port' must be from 1 to 65535");
        await access.FreshAsync(request.Stop);
        for (var began = time.GetTimestamp(); ; await Task.Delay(PollInterval, time, request.Stop))
        {
            var state = access.State;
            var service = Find(state, request);
            var tasks = ForwardPlan.Plan(state, service);
            foreach (var task in tasks)
            {
                if (request.Deployer is { } deployer)
                    UserAccess.DemandEntry(state, deployer.Spec, service, task.Spec, $"the container of {TaskText.Name(task)}");
            }

            if (tasks.Count > 0 || isDryRun)
                return tasks.ConvertAll(task => new ForwardOrder(task.NodeId, task.Status.ContainerStatus!.ContainerId, (int)port));
            if (time.GetElapsedTime(began) >= TaskTimeout)
                throw new ApiException(503, $"no task of {service.Spec.Name} serves. See why: orch service ps {service.Spec.Name}");
        }
    }

    private static Service Find(ClusterState state, ApiRequest request) =>
        ClusterLookup.Service(ClusterAccess.Restrict(state, request), request.Argument("id"));
}
