using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>Lets a deploy wait for its turn while another deploy holds the stack.</summary>
internal static class DeployQueue
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <param name="takesOver">The request waits only for migrations, and takes over from an update.</param>
    /// <param name="send">Sends the request. A refused request has changed nothing.</param>
    internal static async Task<StackReply> SendAsync(
        Invocation call, string stack, bool takesOver, Func<Task<StackReply>> send, CancellationToken stop)
    {
        for (string? announced = null; ;)
        {
            try
            {
                return await send();
            }
            catch (EngineException refused) when (refused.Problems.Any(problem => problem.Member == DeployStatus.HeldMember))
            {
                announced = await WaitAsync(call, stack, takesOver, announced, stop);
            }
        }
    }

    /// <returns>The last line that was printed.</returns>
    private static async Task<string?> WaitAsync(Invocation call, string stack, bool takesOver, string? announced, CancellationToken stop)
    {
        while (await call.Client.DeploysAsync(stack, stop) is [{ HasEnded: false } holder, ..]
            && (holder.Step.IsEarly || !(takesOver || holder.AwaitsOperator)))
        {
            var alternative = holder.Step.IsEarly ? DeployText.CancelAdvice(holder) : "to replace that deploy immediately, use --detach";
            var line = $"Waiting for {DeployText.Describe(holder)}{(alternative is null ? "" : $"; {alternative}")}.";
            await call.WarnAsync(line == announced ? [] : [announced = line]);
            await Task.Delay(PollInterval, call.Shell.Time, stop);
        }

        return announced;
    }
}
