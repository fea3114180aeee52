using System.CommandLine;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Services;

/// <summary><c>orch service pause</c>, <c>resume</c> and <c>promote</c>.</summary>
internal static class UpdateControlCommands
{
    internal static Command Pause(Shell shell)
    {
        var names = Flags.Several("SERVICE");
        return new Command("pause", "Pause rolling updates of services, or schedules of jobs. Their tasks keep running")
            .WithAction(shell, [names], (call, stop) => call.EachAsync(call.Get(names), async name =>
            {
                await SendAsync(call, await call.ServiceAsync(name, stop), "pause", stop);
                await call.Shell.Out.WriteLineAsync(name);
            }));
    }

    internal static Command Resume(Shell shell) =>
        Continuing(shell, "resume", "Resume a service's paused update, or a job's paused schedule");

    internal static Command Promote(Shell shell) =>
        Continuing(shell, "promote", "Roll out the canary version to all tasks of a service");

    /// <summary>A command after which an update goes on, and which waits for its end.</summary>
    private static Command Continuing(Shell shell, string action, string description)
    {
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the service to converge", "-d");
        var quiet = Flags.Quiet("Suppress progress output");
        var name = Flags.One("SERVICE");
        return new Command(action, description).WithAction(shell, [detach, quiet, name], async (call, stop) =>
        {
            var service = await call.ServiceAsync(call.Get(name), stop);
            var wait = new ServiceWaiter(call)
            {
                Quiet = call.Get(quiet), IsRollback = service.UpdateStatus?.State == UpdateState.RollbackPaused,
            };
            await wait.RecordBaselineAsync(Flags.Filters(null, ("service", service.Id.Value)), stop);
            await SendAsync(call, service, action, stop);
            await call.Shell.Out.WriteLineAsync(call.Get(name));
            return call.Get(detach) ? 0 : await wait.WaitAsync([service.Id.Value], $"orch service ps {service.Spec.Name}", stop);
        });
    }

    private static Task SendAsync(Invocation call, Service service, string action, CancellationToken stop) =>
        call.Client.SendAsync(HttpMethod.Post, $"/orch/services/{service.Id.Value}/{action}", stop);
}
