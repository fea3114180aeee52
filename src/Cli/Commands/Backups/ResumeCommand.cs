using System.CommandLine;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Backups;

/// <summary><c>orch swarm resume</c>, and the question with which a restore offers it.</summary>
internal static class ResumeCommand
{
    private const string Outside = "backups, schedules, watches, DNS records, certificates and alerts";

    internal static Command Create(Shell shell) =>
        new Command("resume", $"Let a restored cluster act on the world: {Outside}").WithAction(shell, [], async (call, stop) =>
        {
            if (await IsPausedAsync(call, stop))
                await ResumeAsync(call, stop);
            else
                await shell.Out.WriteLineAsync("The cluster is not paused.");
            return 0;
        });

    /// <summary>Only a person knows whether the restore is a drill, so a script's cluster stays paused.</summary>
    internal static async Task OfferAsync(Invocation call, CancellationToken stop)
    {
        if (!await IsPausedAsync(call, stop))
            return;
        await call.Shell.Out.WriteLineAsync($"The cluster runs its services, but its {Outside} are paused.");
        const string Question = "Is the original cluster gone for good, so that this one takes its place? In a drill, answer no.";
        if (call.Shell.CanAsk && await Confirmation.AskAsync(call, Question, stop))
            await ResumeAsync(call, stop);
        else
            await call.Shell.Out.WriteLineAsync("If this is no drill, and the original is gone for good, run: orch swarm resume");
    }

    private static async Task<bool> IsPausedAsync(Invocation call, CancellationToken stop) =>
        (await call.Client.GetAsync<Swarm>("/swarm", stop)).IsPaused;

    private static async Task ResumeAsync(Invocation call, CancellationToken stop)
    {
        await call.Client.SendAsync(HttpMethod.Post, "/orch/swarm/resume", stop);
        await call.Shell.Out.WriteLineAsync($"The cluster has resumed its {Outside}.");
    }
}
