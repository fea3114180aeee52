using System.Diagnostics;
using Tmds.DBus.Protocol;

namespace Orchestrator.Tests.Integration.Network.Firewalls;

/// <summary>
/// The zones of firewalld 2.2, on a bus of the test's own: a table that only its owner can change, and the methods that orch calls.
/// </summary>
internal sealed class FakeFirewalld(NetworkWorld host) : IPathMethodHandler, IDisposable
{
    private const string BusProgram = "/usr/bin/dbus-daemon";

    private readonly Process nft = Start("nsenter", $"--net={host.HostNs}", "nft", "-i");
    private Process? daemon;
    private DBusConnection? bus;
    private int version;

    public string Path => "/org/fedoraproject/FirewallD1";

    public bool HandlesChildPaths => false;

    /// <summary>The zone of each interface.</summary>
    internal SortedDictionary<string, string> Zones { get; } = new(StringComparer.Ordinal);

    /// <summary>The rich rules of the zone <c>public</c>.</summary>
    internal List<string> RichRules { get; } = [];

    internal static void SkipWithoutBus() => Assert.SkipUnless(File.Exists(BusProgram), "needs dbus-daemon");

    internal async Task ListenAsync()
    {
        daemon = Start(BusProgram, "--session", "--nofork", "--print-address", $"--address={host.SystemBus}");
        await daemon.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken);
        bus = new DBusConnection(host.SystemBus);
        await bus.ConnectAsync();
        bus.AddMethodHandler(this);
        await bus.RequestNameAsync("org.fedoraproject.FirewallD1");
    }

    /// <summary>Forgets the runtime configuration, and writes the table again.</summary>
    internal Task ReloadAsync()
    {
        Zones.Clear();
        RichRules.Clear();
        return WriteAsync();
    }

    public async ValueTask HandleMethodAsync(MethodContext context)
    {
        var (method, arguments) = (context.Request.MemberAsString, Arguments(context.Request));
        switch (method)
        {
            case "addInterface": Zones.Add(arguments[1], arguments[0]); break;
            case "removeInterface": Zones.Remove(arguments[1]); break;
            case "addRichRule" when arguments[0] == "public": RichRules.Add(arguments[1]); break;
            case "removeRichRule": RichRules.Remove(arguments[1]); break;
            default: break;
        }

        if (method?.StartsWith("get", StringComparison.Ordinal) == false)
            await WriteAsync();
        Reply(context, arguments);
    }

    public void Dispose()
    {
        bus?.Dispose();
        foreach (var process in new[] { daemon, nft }.OfType<Process>())
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }
    }

    private static Process Start(string program, params string[] arguments) => Process.Start(
        new ProcessStartInfo(program, arguments)
        {
            UseShellExecute = false, RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
        })!;

    private static List<string> Arguments(Message request)
    {
        var reader = request.GetBodyReader();
        var texts = new List<string>();
        foreach (var _ in (request.SignatureAsString ?? "").Where(type => type == 's'))
            texts.Add(reader.ReadString());
        return texts;
    }

    private void Reply(MethodContext context, List<string> arguments)
    {
        var method = context.Request.MemberAsString;
        using var writer = context.CreateReplyWriter(method is "getZones" or "getRichRules" ? "as" : "s");
        if (method is "getZones" or "getRichRules")
            writer.WriteArray(method == "getZones" ? ["public", "trusted"] : arguments[0] == "public" ? RichRules.ToArray() : []);
        else
            writer.WriteString(method == "getZoneOfInterface" ? Zones.GetValueOrDefault(arguments[0], "") : arguments[0]);
        context.Reply(writer.CreateMessage());
    }

    private async Task WriteAsync()
    {
        const string table = "inet firewalld";
        const string known = "ct state { established, related } accept; ct status dnat accept;";
        var trusted = string.Concat(Zones.Where(zone => zone.Value == "trusted")
            .Select(zone => $"iifname \"{zone.Key.Replace('+', '*')}\" accept; "));
        var opened = string.Concat(RichRules.Select(rule => rule.Split('"')).Select(words => $"{words[^2]} dport {words[^4]} accept; "));
        await nft.StandardInput.WriteLineAsync(
            (version == 0 ? "" : $"delete table {table}; ") + $"table {table} {{ flags owner; chain version{++version} {{ }}; "
            + $"chain filter_IN_public {{ tcp dport 2377 accept; udp dport 4789 accept; {opened}reject; }}; "
            + $"chain filter_INPUT {{ type filter hook input priority 10; {known} jump filter_IN_public; }}; "
            + $"chain filter_FORWARD {{ type filter hook forward priority 10; {known} {trusted} reject; }}; }}");
        await Shell.EventuallyAsync(
            "firewalld's table", () => Task.FromResult(NetworkWorld.In(host.HostNs, "nft", "list", "chains")),
            chains => chains.Contains($"version{version} ", StringComparison.Ordinal), TimeSpan.FromSeconds(30));
    }
}
