using System.Text.Json;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>Sends commands to the leader through its control service.</summary>
/// <param name="dial">Connects to a manager's control service; null if its address is not known.</param>
internal sealed class ControlLink(Func<PeerId, IControl?> dial) : ILeaderLink
{
    public async Task<Outcome> ProposeAsync(PeerId leader, Command command, CancellationToken stop)
    {
        var control = dial(leader) ?? throw new LeaderUnreachableException($"the address of manager {leader} is not known");
        var json = Write(command);
        if (EntryLimits.Check(json.Length) is { } refusal)
            return new(0, refusal);
        try
        {
            var reply = await control.ProposeAsync(new() { Command = json }, stop);
            return StateJson.Outcome.Read(reply.Outcome) ?? throw new LeaderUnreachableException(
                "the leader's answer is empty");
        }
        catch (RpcException lost)
        {
            throw new LeaderUnreachableException(lost.Detail, lost);
        }
    }

    internal static byte[] Write(Command command) => StateJson.Command.Write(command);

    /// <exception cref="JsonException">The bytes are not a command that this release knows.</exception>
    internal static Command Read(byte[] command) =>
        StateJson.Command.Read(command) ?? throw new JsonException("the command is missing");
}
