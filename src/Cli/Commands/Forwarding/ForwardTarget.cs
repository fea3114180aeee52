using System.Globalization;
using Orchestrator.Cli.Client;

namespace Orchestrator.Cli.Commands.Forwarding;

/// <summary>One argument of <c>orch forward</c>.</summary>
/// <param name="LocalPort">0: any free port.</param>
internal sealed record ForwardTarget(int LocalPort, string Service, int Port)
{
    internal string Path => string.Create(CultureInfo.InvariantCulture, $"/orch/services/{EngineClient.Name(Service)}/forward?port={Port}");

    /// <exception cref="CommandException">Names every argument that is wrong.</exception>
    internal static List<ForwardTarget> ParseAll(IReadOnlyList<string> texts)
    {
        var wrong = texts.Where(text => Parse(text) is null)
            .Select(text => $"invalid argument '{text}': write [LOCAL:]SERVICE:PORT with TCP ports up to 65535, as in 15432:shop_db:5432");
        var targets = texts.Select(Parse).OfType<ForwardTarget>().ToList();
        var repeated = targets.Where(target => target.LocalPort != 0 && targets.Find(t => t.LocalPort == target.LocalPort) is var first
                && !ReferenceEquals(first, target))
            .Select(target => $"local port {target.LocalPort} is specified twice: choose another one, as in 0:{target}");
        return wrong.Concat(repeated).ToList() is [_, ..] problems ? throw new CommandException(string.Join('\n', problems)) : targets;
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Service}:{Port}");

    private static ForwardTarget? Parse(string text) => text.Split(':') switch
    {
        [{ Length: > 0 } service, var port] when ParsePort(port) is > 0 and var number => new(number, service, number),
        [var local, { Length: > 0 } service, var port] when ParsePort(local) is >= 0 and var own && ParsePort(port) is > 0 and var number =>
            new(own, service, number),
        _ => null,
    };

    private static int ParsePort(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : -1;
}
