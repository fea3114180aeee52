using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Hosting;
using Tmds.DBus.Protocol;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>
/// A connection to firewalld, firewalld.dbus(5). It changes only the runtime configuration: the operator's files stay as they are, and no
/// reload discards the operator's own runtime changes.
/// </summary>
internal sealed class Firewalld : IDisposable
{
    /// <summary>The zone for containers' links. Every firewalld has it, and it accepts all packets, as Docker's zone does.</summary>
    internal const string LinkZone = "trusted";

    private const string Service = "org.fedoraproject.FirewallD1";

    /// <summary>The beginning of the rule for decrypted datagrams. Its priority puts it after the operator's rules, and marks it.</summary>
    private const string DecryptedRule = "rule priority=\"32047\" family=\"ipv4\" port ";

    /// <summary>The beginning of the rules for the proxy's ports, which hold for IPv4 and IPv6.</summary>
    private const string ProxyRule = "rule priority=\"32047\" port ";

    /// <summary>The beginning of the rules for the groups of floating addresses.</summary>
    private const string GroupRule = "rule priority=\"32046\" family=";

    /// <summary>firewalld does not answer while it reloads.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly DBusConnection bus;

    private Firewalld(DBusConnection bus) => this.bus = bus;

    /// <summary>Connects, does the work and disconnects. Returns the reason if firewalld refuses or does not answer.</summary>
    /// <param name="address">The bus; null: the system's.</param>
    internal static async Task<string?> UseAsync(string? address, Func<Firewalld, Task> work, TimeProvider time, CancellationToken stop)
    {
        using var firewalld = new Firewalld(new DBusConnection(address ?? DBusAddress.System ?? "unix:path=/run/dbus/system_bus_socket"));
        using var deadline = new Deadline(Timeout, time, stop);
        await using var abort = deadline.Token.Register(firewalld.Dispose); // calls take no token, and fail when their connection closes
        try
        {
            await firewalld.bus.ConnectAsync();
            await work(firewalld);
            return null;
        }
        catch (Exception error) when (error is DBusExceptionBase or ObjectDisposedException)
        {
            stop.ThrowIfCancellationRequested();
            return deadline.HasPassed ? $"no answer within {Timeout.TotalSeconds:0} s" : error.Message;
        }
    }

    /// <summary>Puts the links into the zone for containers, unless the operator has chosen a zone for them.</summary>
    /// <param name="links">A name, or a beginning of names and a plus sign.</param>
    internal async Task BindAsync(string links)
    {
        if ((await ZoneOfAsync(links)).Length == 0)
            await bus.CallMethodAsync(Call("addInterface", [LinkZone, links]));
    }

    internal async Task UnbindAsync(string links)
    {
        if (await ZoneOfAsync(links) == LinkZone)
            await bus.CallMethodAsync(Call("removeInterface", [LinkZone, links]));
    }

    /// <summary>Opens the port of encrypted tunnels. firewalld cannot match IPsec, but the kernel drops other packets there.</summary>
    /// <param name="zone">Empty: the default zone.</param>
    internal Task OpenDecryptedAsync(string zone, int port) =>
        AddRuleAsync(zone, $"{DecryptedRule}port=\"{port}\" protocol=\"udp\" accept");

    /// <summary>Removes the rules of <see cref="OpenDecryptedAsync"/> from all zones.</summary>
    internal Task CloseDecryptedAsync() => RemoveRulesAsync(DecryptedRule, kept: []);

    /// <param name="zone">Empty: the default zone.</param>
    internal Task OpenProxyPortAsync(string zone, int port) => AddRuleAsync(zone, RuleOfProxy(port));

    /// <summary>Removes the rules of <see cref="OpenProxyPortAsync"/> for all other ports from all zones.</summary>
    internal Task CloseProxyPortsAsync(IEnumerable<int> kept) => RemoveRulesAsync(ProxyRule, [.. kept.Select(RuleOfProxy)]);

    /// <param name="zone">Empty: the default zone.</param>
    internal Task OpenGroupAsync(string zone, IPAddress group) => AddRuleAsync(zone, RuleOfGroup(group));

    /// <summary>Removes the rules of <see cref="OpenGroupAsync"/> for all other groups from all zones.</summary>
    internal Task CloseGroupsAsync(IEnumerable<IPAddress> kept) => RemoveRulesAsync(GroupRule, [.. kept.Select(RuleOfGroup)]);

    public void Dispose() => bus.Dispose();

    private static string RuleOfProxy(int port) => $"{ProxyRule}port=\"{port}\" protocol=\"tcp\" accept";

    private static string RuleOfGroup(IPAddress group) =>
        $"{GroupRule}\"{(group.AddressFamily == AddressFamily.InterNetwork ? "ipv4" : "ipv6")}\" destination address=\"{group}\" "
        + $"protocol value=\"{VrrpGroup.Protocol}\" accept";

    private async Task AddRuleAsync(string zone, string rule)
    {
        if (!(await ListAsync("getRichRules", zone)).Contains(rule, StringComparer.Ordinal))
            await bus.CallMethodAsync(Call("addRichRule", [zone, rule], seconds: 0));
    }

    private async Task RemoveRulesAsync(string prefix, string[] kept)
    {
        foreach (var zone in await ListAsync("getZones"))
        {
            var rules = await ListAsync("getRichRules", zone);
            foreach (var rule in rules.Where(r => r.StartsWith(prefix, StringComparison.Ordinal)).Except(kept))
                await bus.CallMethodAsync(Call("removeRichRule", [zone, rule]));
        }
    }

    private Task<string> ZoneOfAsync(string links) =>
        bus.CallMethodAsync(Call("getZoneOfInterface", [links]), static (reply, _) => reply.GetBodyReader().ReadString());

    private Task<string[]> ListAsync(string method, params string[] arguments) =>
        bus.CallMethodAsync(Call(method, arguments), static (reply, _) => reply.GetBodyReader().ReadArrayOfString());

    /// <summary>The flag keeps the bus from starting a firewalld that the operator has stopped.</summary>
    /// <param name="seconds">A last argument of some methods: how long the change lasts; 0: until the next reload.</param>
    private MessageBuffer Call(string method, string[] texts, int? seconds = null)
    {
        var signature = new string('s', texts.Length) + (seconds is null ? "" : "i");
        using var writer = bus.GetMessageWriter();
        writer.WriteMethodCallHeader(
            Service, "/org/fedoraproject/FirewallD1", Service + ".zone", method, signature.Length > 0 ? signature : null,
            MessageFlags.NoAutoStart);
        foreach (var text in texts)
            writer.WriteString(text);
        if (seconds is { } duration)
            writer.WriteInt32(duration);
        return writer.CreateMessage();
    }
}
