using System.Diagnostics;
using System.Globalization;

namespace Orchestrator.Cli.Local;

/// <summary>
/// The terminal on macOS and Linux, set by stty(1). .NET's console has no raw mode, and changes the terminal's keypad when it measures.
/// </summary>
internal sealed class UnixTerminal : LocalTerminal
{
    private readonly TerminalSize?[] sizes = new TerminalSize?[3];
    private IDisposable? sizeWatch;

    internal override Stream Open(int descriptor) => DescriptorStream.Open(descriptor);

    /// <summary>A size is kept until it changes, because a progress line asks for it at each redraw.</summary>
    internal override TerminalSize? Measure(int descriptor)
    {
        if (!IsTerminal(descriptor))
            return null;
        sizeWatch ??= WatchSize(() => { });
        return sizes[descriptor] ??= Stty(descriptor, "size")?.Split(' ') is [var rows, var columns]
            ? new(int.Parse(rows, CultureInfo.InvariantCulture), int.Parse(columns, CultureInfo.InvariantCulture))
            : new(0, 0);
    }

    internal override Action EnterRaw()
    {
        if (Stty(Input, "-g") is not { } before || Stty(Input, "raw", "-echo", "-iexten") is null)
            throw new IOException("the terminal cannot be switched to raw mode: the program stty is missing or has failed");
        return () => Stty(Input, before);
    }

    internal override IDisposable WatchSize(Action changed) => base.WatchSize(() =>
    {
        Array.Clear(sizes);
        changed();
    });

    /// <summary>
    /// Returns stty's output; null if stty has failed. stty works on its input, so the shell gives it the descriptor there.
    /// </summary>
    private static string? Stty(int descriptor, params string[] arguments)
    {
        var usesOutput = descriptor == Output;
        var script = $"PATH=/bin:/usr/bin:$PATH exec stty \"$@\" <&{descriptor} {(usesOutput ? ">&2" : "")} 2>/dev/null";
        using var stty = LocalProgram.TryStart(new ProcessStartInfo("/bin/sh", ["-c", script, "stty", .. arguments])
        {
            RedirectStandardOutput = !usesOutput, RedirectStandardError = usesOutput,
        });
        var text = (usesOutput ? stty?.StandardError : stty?.StandardOutput)?.ReadToEnd();
        stty?.WaitForExit();
        return stty?.ExitCode == 0 ? text?.Trim() : null;
    }
}
