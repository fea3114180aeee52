using Orchestrator.Cli.Client.Ssh;
using Orchestrator.Cli.Commands.Terminals;
using System.Globalization;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Local;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands;

/// <summary>The process context of one run of the command line: streams, environment, folder and clock. Tests supply their own.</summary>
internal sealed record Shell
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

    internal ILocalFiles Files { get; init; } = PortableFiles.Instance;

    /// <summary>Used only for a stream that is a terminal.</summary>
    internal LocalTerminal Terminal { get; init; } = new UnixTerminal();

    /// <summary>Null in the client for laptops.</summary>
    internal IHostCommands? HostCommands { get; init; }

    /// <summary>This program has the daemon, so it can be installed on a server.</summary>
    internal bool IsServerProgram => HostCommands is not null;

    internal bool IsTerminal { get; init; }

    /// <summary>Standard output is a terminal that understands control sequences, so lines can be redrawn.</summary>
    internal bool Redraws => IsTerminal && Environment.GetValueOrDefault("TERM") is not "dumb";

    internal bool ErrorIsTerminal { get; init; }

    /// <summary>Like <see cref="Redraws"/>, for standard error.</summary>
    internal bool ErrorRedraws => ErrorIsTerminal && Environment.GetValueOrDefault("TERM") is not "dumb";

    /// <summary>The terminal of standard output, at its present width; null for a pipe or a file.</summary>
    internal Screen? Screen => IsTerminal ? Measure(LocalTerminal.Output) : null;

    /// <summary>The same for standard error.</summary>
    internal Screen? ErrorScreen => ErrorIsTerminal ? Measure(LocalTerminal.Error) : null;

    /// <summary>Standard input is a terminal, so keys can be read as they are pressed.</summary>
    internal bool InputIsTerminal { get; init; }

    /// <summary>A person is there. CI systems set the variable, and some give their jobs a terminal.</summary>
    internal bool CanAsk => InputIsTerminal && IsTerminal && ErrorIsTerminal && string.IsNullOrEmpty(Environment.GetValueOrDefault("CI"));

    /// <summary>While this is set, the command handles SIGINT and SIGTERM itself, and they do not cancel it.</summary>
    internal bool KeepsSignals { get; set; }

    internal string Home => ClientConfig.HomeOf(Environment);

    /// <summary>The escaping of the values that a template prints. Null outside of a terminal: a script needs them as they are.</summary>
    internal Func<string, string>? TemplateEscape => IsTerminal ? ControlCharacters.EscapeKeepingLines : null;

    /// <summary>One for the whole command, so that it asks for each password once.</summary>
    internal SshProgram Ssh => field ??= new(PathOf("ssh"))
    {
        AskPassword = InputIsTerminal ? AskPasswordAsync : null, Warn = line => Error.WriteLine(line),
    };

    internal EngineClient Connect(EngineFlags flags)
    {
        var address = EngineAddress.Find(flags, Environment) with { IsForClientProgram = !IsServerProgram };
        return new(address, Time, address.Ssh is null ? null : Ssh) { Trace = flags.Debug ? Error.WriteLine : null };
    }

    /// <summary>The path of a program in PATH; its name if it is not there.</summary>
    internal string PathOf(string name) => FindProgram(name) ?? name;

    /// <summary>Null if the program is not in PATH.</summary>
    internal string? FindProgram(string name) => ChildEnvironment.FindProgram(name, Environment.GetValueOrDefault("PATH") ?? "");

    /// <summary>Lines end with LF on every system, so that a script reads the same output everywhere.</summary>
    internal static Shell FromProcess(LocalTerminal terminal, ILocalFiles files, IHostCommands? hostCommands = null)
    {
        var (output, error) = (terminal.Open(LocalTerminal.Output), terminal.Open(LocalTerminal.Error));
        return new()
        {
            Out = new(new StreamWriter(output, new System.Text.UTF8Encoding(false), 4096) { NewLine = "\n" }),
            Error = new(new StreamWriter(error, new System.Text.UTF8Encoding(false), 1024) { NewLine = "\n", AutoFlush = true }),
            OpenInput = () => terminal.Open(LocalTerminal.Input),
            RawOut = output,
            RawError = error,
            Environment = EnvironmentOfProcess(),
            Folder = Directory.GetCurrentDirectory(),
            Time = TimeProvider.System,
            Files = files,
            Terminal = terminal,
            HostCommands = hostCommands,
            IsTerminal = terminal.IsTerminal(LocalTerminal.Output),
            ErrorIsTerminal = terminal.IsTerminal(LocalTerminal.Error),
            InputIsTerminal = terminal.IsTerminal(LocalTerminal.Input),
        };
    }

    private async Task<string> AskPasswordAsync(string prompt)
    {
        await Error.WriteAsync(prompt);
        return await PasswordPrompt.ReadAsync(this);
    }

    /// <summary>An empty NO_COLOR counts as not set (no-color.org).</summary>
    private Screen Measure(int descriptor) => new(
        Terminal.Measure(descriptor) is { Columns: > 0 } size ? size.Columns
        : int.TryParse(Environment.GetValueOrDefault("COLUMNS"), CultureInfo.InvariantCulture, out var stated) && stated > 0 ? stated
        : DefaultColumns,
        Environment.GetValueOrDefault("TERM") is not "dumb" && string.IsNullOrEmpty(Environment.GetValueOrDefault("NO_COLOR")));

    private static Dictionary<string, string> EnvironmentOfProcess()
    {
        // Windows spells PATH as Path.
        var names = OperatingSystem.IsWindows() ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        var variables = new Dictionary<string, string>(names);
        foreach (System.Collections.DictionaryEntry variable in System.Environment.GetEnvironmentVariables())
            variables[(string)variable.Key] = (string?)variable.Value ?? "";
        return variables;
    }
}
