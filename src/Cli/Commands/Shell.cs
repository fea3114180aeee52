using System.Globalization;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Output;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands;

/// <summary>The process context of one run of the command line: streams, environment, folder and clock. Tests supply their own.</summary>
internal sealed class Shell
{
    private const int DefaultColumns = 80;

    internal required TerminalWriter Out { get; init; }
    internal required TerminalWriter Error { get; init; }

    /// <summary>Opened only when it is used, because opening the console's input takes time.</summary>
    internal required Func<Stream> OpenInput { get; init; }

    /// <summary>Standard output and standard error for bytes: logs may contain more than text.</summary>
    internal required Stream RawOut { get; init; }
    internal required Stream RawError { get; init; }
    internal required IReadOnlyDictionary<string, string> Environment { get; init; }
    internal required string Folder { get; init; }
    internal required TimeProvider Time { get; init; }

    internal bool IsTerminal { get; init; }

    /// <summary>Standard output is a terminal that understands control sequences, so lines can be redrawn.</summary>
    internal bool Redraws => IsTerminal && Environment.GetValueOrDefault("TERM") is not "dumb";

    internal bool ErrorIsTerminal { get; init; }

    /// <summary>Like <see cref="Redraws"/>, for standard error.</summary>
    internal bool ErrorRedraws => ErrorIsTerminal && Environment.GetValueOrDefault("TERM") is not "dumb";

    /// <summary>The width of the terminal at a file descriptor; 0 if it reports none.</summary>
    internal Func<int, int> ReadColumns { get; init; } = _ => 0;

    /// <summary>The terminal of standard output, at its present width; null for a pipe or a file.</summary>
    internal Screen? Screen => IsTerminal ? Measure(1) : null;

    /// <summary>The same for standard error.</summary>
    internal Screen? ErrorScreen => ErrorIsTerminal ? Measure(2) : null;

    /// <summary>Standard input is a terminal, so keys can be read as they are pressed.</summary>
    internal bool InputIsTerminal { get; init; }

    /// <summary>While this is set, the command handles SIGINT and SIGTERM itself, and they do not cancel it.</summary>
    internal bool KeepsSignals { get; set; }

    internal string Home => Environment.GetValueOrDefault("HOME") ?? "/";

    /// <summary>The escaping of the values that a template prints. Null outside of a terminal: a script needs them as they are.</summary>
    internal Func<string, string>? TemplateEscape => IsTerminal ? ControlCharacters.EscapeKeepingLines : null;

    internal EngineClient Connect(EngineFlags flags)
    {
        var address = EngineAddress.Find(flags, Environment);
        return new(address, Time, address.Ssh is null ? "" : PathOf("ssh")) { Trace = flags.Debug ? Error.WriteLine : null };
    }

    /// <summary>The path of a program in PATH; its name if it is not there.</summary>
    internal string PathOf(string name) => ChildEnvironment.FindProgram(name, Environment.GetValueOrDefault("PATH") ?? "") ?? name;

    internal static Shell FromProcess() => new()
    {
        Out = new(new StreamWriter(new StandardStream(1), new System.Text.UTF8Encoding(false), 4096) { AutoFlush = false }),
        Error = new(new StreamWriter(new StandardStream(2), new System.Text.UTF8Encoding(false), 1024) { AutoFlush = true }),
        OpenInput = () => new StandardStream(0),
        RawOut = new StandardStream(1),
        RawError = new StandardStream(2),
        Environment = EnvironmentOfProcess(),
        Folder = Directory.GetCurrentDirectory(),
        Time = TimeProvider.System,
        IsTerminal = ConsoleMode.IsTerminal(1),
        ErrorIsTerminal = ConsoleMode.IsTerminal(2),
        ReadColumns = descriptor => ConsoleMode.Size(descriptor)?.Columns ?? 0,
        InputIsTerminal = ConsoleMode.IsTerminal(0),
    };

    /// <summary>An empty NO_COLOR counts as not set (no-color.org).</summary>
    private Screen Measure(int descriptor) => new(
        ReadColumns(descriptor) is > 0 and var columns ? columns
        : int.TryParse(Environment.GetValueOrDefault("COLUMNS"), CultureInfo.InvariantCulture, out var stated) && stated > 0 ? stated
        : DefaultColumns,
        Environment.GetValueOrDefault("TERM") is not "dumb" && string.IsNullOrEmpty(Environment.GetValueOrDefault("NO_COLOR")));

    private static Dictionary<string, string> EnvironmentOfProcess()
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (System.Collections.DictionaryEntry variable in System.Environment.GetEnvironmentVariables())
            variables[(string)variable.Key] = (string?)variable.Value ?? "";
        return variables;
    }
}
