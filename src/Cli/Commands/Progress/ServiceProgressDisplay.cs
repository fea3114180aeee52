using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Shows one line per service. A terminal redraws the lines; elsewhere a line is printed for each change.</summary>
internal sealed class ServiceProgressDisplay(Shell shell)
{
    private readonly Dictionary<string, string> shown = new(StringComparer.Ordinal);
    private int drawn;

    internal async Task ShowAsync(IReadOnlyList<ServiceProgress> services)
    {
        if (!services.Any(s => shown.GetValueOrDefault(s.Name) != s.Text))
            return;
        var width = services.Count == 0 ? 0 : services.Max(s => s.Name.Length);
        if (shell.Redraws)
            await RedrawAsync(services, width);
        else
        {
            foreach (var service in services.Where(s => shown.GetValueOrDefault(s.Name) != s.Text))
                await shell.Out.WriteLineAsync($"{service.Name.PadRight(width)}  {service.Text}");
        }
        foreach (var service in services)
            shown[service.Name] = service.Text;
        await shell.Out.FlushAsync();
    }

    /// <summary>Called after other output: the next lines are drawn below it, not over it.</summary>
    internal void StartBelow() => drawn = 0;

    private async Task RedrawAsync(IReadOnlyList<ServiceProgress> services, int width)
    {
        // ECMA-48: CUU moves up, EL clears the line. Lines are cut, because a wrapped line would break the count of lines to move up.
        if (drawn > 0)
            await shell.Out.Raw.WriteAsync($"\e[{drawn}A");
        var columns = Math.Max(20, Console.WindowWidth - 1);
        foreach (var service in services)
        {
            var outcome = service.HasCaveat ? ConvergenceState.Waiting : service.Outcome; // no green tick
            var line = DisplayText.Clean($"{Mark(outcome)} {service.Name.PadRight(width)}  {service.Text}");
            var cut = line.Length > columns ? line[..(columns - 1)] + "…" : line;
            await shell.Out.Raw.WriteAsync($"\r\e[K{Coloured(outcome, cut)}\n");
        }
        drawn = services.Count;
    }

    private static string Mark(ConvergenceState outcome) =>
        outcome switch { ConvergenceState.Running => "✔", ConvergenceState.Failed => "✘", _ => "…" };

    private string Coloured(ConvergenceState outcome, string line) => shell.Environment.ContainsKey("NO_COLOR") ? line : outcome switch
    {
        ConvergenceState.Running => $"\e[32m{line}\e[0m",
        ConvergenceState.Failed => $"\e[31m{line}\e[0m",
        _ => line,
    };
}
