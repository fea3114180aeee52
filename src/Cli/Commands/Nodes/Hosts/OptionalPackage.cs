using System.CommandLine;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>A program that only the clusters with a certain feature need.</summary>
/// <param name="Name">The value of <c>--install</c>.</param>
/// <param name="Test">A shell command that succeeds when the package is installed.</param>
/// <param name="Lack">The consequence of its absence, after "this node".</param>
internal sealed record OptionalPackage(string Name, string Test, string ForApt, string ForDnf, string Lack)
{
    /// <summary>The RPM of the client has the server's program too, but not its translators.</summary>
    internal static OptionalPackage GlusterFs { get; } = new(
        "glusterfs", "test -e \"$(glusterfs --print-xlatordir)/protocol/server.so\"", "glusterfs-client", "glusterfs-server",
        "gets no task with a shared folder");

    internal static OptionalPackage Keepalived { get; } =
        new("keepalived", "command -v keepalived", "keepalived", "keepalived", "cannot hold the floating address");

    internal static Option<string[]> CreateFlag() =>
        Flags.List("--install", "Also install glusterfs, for shared folders, or keepalived, for a floating address", "package");

    /// <exception cref="CommandException">The flag names something else.</exception>
    internal static IReadOnlyList<OptionalPackage> Read(Invocation call, Option<string[]> flag) =>
    [
        .. (call.Get(flag) ?? []).Distinct(StringComparer.Ordinal).Select(name =>
            Array.Find([GlusterFs, Keepalived], package => package.Name == name)
            ?? throw new CommandException($"invalid value '{name}' for {flag.Name}: use {GlusterFs.Name} or {Keepalived.Name}")),
    ];

    /// <summary>Installs the package if the host lacks it. Returns a sentence about that, or an empty text.</summary>
    /// <param name="isAsked">The user has asked for it, so a failure ends the command.</param>
    internal async Task<string> ProvideAsync(SshHost host, bool isAsked, CancellationToken stop)
    {
        var output = await host.RunScriptAsync($"the installation of {Name}", $$"""
            PATH=$PATH:/usr/sbin
            if { {{Test}}; } >/dev/null 2>&1; then exit; fi
            trap '' HUP
            note() { echo "$*" >&2; }
            fail() { echo "$*"; exit 1; }
            {{HostScripts.Read("dependencies.sh")}}
            install_packages {{ForApt}} {{ForDnf}} </dev/null >&2
            if { {{Test}}; } >/dev/null 2>&1; then echo installed; else echo missing; fi
            """, stop);
        var failure = $"the package of {Name} cannot be installed, so this node {Lack}";
        return output.Trim() switch
        {
            "installed" => $"installed {Name}",
            "missing" => isAsked ? throw new CommandException($"{host.Name}: {failure}") : failure,
            _ => "",
        };
    }
}
