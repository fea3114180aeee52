using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Client.Contexts;
using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands;

/// <summary>
/// One run of a command: its arguments, its <see cref="Commands.Shell"/>, and the API client, which is created on first use.
/// </summary>
internal sealed class Invocation(ParseResult parsed, Shell shell, EngineClient? client = null) : IDisposable
{
    private EngineClient? client = client;

    internal Shell Shell => shell;

    internal ParseResult Typed => parsed;

    internal EngineClient Client => client ??= shell.Connect(RootFlags.Parse(parsed));

    /// <summary>The variables with which this run has filled a stack's files. The cluster knows only the stored ones.</summary>
    internal IReadOnlyList<KeyValuePair<string, string>> Variables { get; set; } = [];

    internal bool HasClient => client is not null;

    /// <summary>The user's settings, which docker uses too.</summary>
    internal ClientConfig Config => ClientConfig.Create(shell.Environment, RootFlags.Parse(parsed).Config);

    /// <summary>The current context, and the setting that selected it.</summary>
    internal SelectedContext Context => SelectedContext.Resolve(RootFlags.Parse(parsed), shell.Environment);

    /// <summary>The same run with another API client.</summary>
    internal Invocation With(EngineClient other) => new(parsed, shell, other);

    /// <summary>The same run with a client of a socket, and without the user's variables and registry logins.</summary>
    internal Invocation Anonymous(string socket) => new(
        parsed, shell with { Environment = new Dictionary<string, string>(StringComparer.Ordinal) { ["DOCKER_CONFIG"] = "/nonexistent" } },
        new(new(socket, "default"), shell.Time));

    internal DateTimeOffset Now => shell.Time.GetUtcNow();

    internal T? Get<T>(Option<T> option) => parsed.GetValue(option);

    internal T Get<T>(Argument<T> argument) => parsed.GetValue(argument)!;

    /// <summary>
    /// The template of a list: <c>--format</c>, or else <c>--quiet</c>, or else the user's own, which <c>config.json</c> has under the name
    /// <paramref name="setting"/>.
    /// </summary>
    /// <param name="setting">Null: the user cannot choose a form for this list.</param>
    /// <param name="brief">The template of <c>--quiet</c>.</param>
    internal string? FormatOf(string? setting, Option<string?> format, Option<bool>? quiet = null, string brief = "{{.ID}}") =>
        Get(format) is { Length: > 0 } given ? given
        : quiet is not null && Get(quiet) ? brief
        : setting is null ? null : Config.Text(setting);

    /// <summary>Prints rows.</summary>
    /// <param name="format">See <see cref="FormatOf"/>.</param>
    internal Task WriteAsync<T>(Listing<T> listing, IEnumerable<T> rows, string? format) => shell.Out.Raw.WriteAsync(
        TableScreen(format) is { } screen ? listing.RenderTable(rows, screen) : listing.Render(rows, format, shell.IsTerminal));

    /// <summary>The terminal that a table is fitted to. Null for a pipe, and with a format or <c>--no-trunc</c>.</summary>
    internal Screen? TableScreen(string? format = null) => string.IsNullOrEmpty(format)
        && !parsed.CommandResult.Command.Options.OfType<Option<bool>>().Any(o => o.Name == Flags.NoTruncName && Get(o))
        ? shell.Screen
        : null;

    internal bool Has(Option option) => parsed.GetResult(option) is { Implicit: false };

    /// <summary>The next use of <see cref="Client"/> connects again, perhaps to another manager of the context.</summary>
    internal void Reconnect()
    {
        client?.Dispose();
        client = null;
    }

    public void Dispose() => client?.Dispose();
}

/// <summary>The action of a command. It returns the exit code.</summary>
internal delegate Task<int> CommandAction(Invocation call, CancellationToken stop);
