using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Compose.Values;

/// <summary>The options of <c>security_opt</c> and <c>--security-opt</c> for a service.</summary>
internal static class SecurityOptions
{
    /// <summary>
    /// Adds an option, <c>NAME:VALUE</c> or <c>NAME=VALUE</c>. <paramref name="read"/> gives the text of a file by its path as written, or
    /// null if it is missing.
    /// </summary>
    internal static Parsed<Privileges> Add(Privileges old, string option, Func<string, string?> read)
    {
        var at = option.IndexOfAny([':', '=']);
        var name = at < 0 ? option : option[..at];
        var value = at < 0 ? "" : option[(at + 1)..];
        return (name, value) switch
        {
            ("no-new-privileges", "" or "true") => old with { NoNewPrivileges = true },
            ("no-new-privileges", "false") => old with { NoNewPrivileges = false },
            ("seccomp", "unconfined") => old with { Seccomp = new SeccompOptions { Mode = "unconfined" } },
            ("seccomp", "default" or "builtin") => old with { Seccomp = null },
            ("seccomp", { Length: > 0 }) => read(value) is { } profile
                ? old with { Seccomp = new SeccompOptions { Mode = "custom", Profile = Encoding.UTF8.GetBytes(profile) } }
                : Parsed<Privileges>.Not($"there is no seccomp profile {value}"),
            ("apparmor", _) => AppArmorModes.CheckName(value) is { } problem
                ? Parsed<Privileges>.Not(problem)
                : old with { AppArmor = AppArmorModes.Create(value) },
            ("label", "disable") => old with { SeLinuxContext = new SeLinuxContext { Disable = true } },
            ("label", _) => Parsed<Privileges>.Not(
                $"SELinux label '{value}' cannot be applied: orch does not support SELinux labels; write 'label:disable'"),
            ("systempaths" or "writable-cgroups", _) => Parsed<Privileges>.Not(
                $"'{option}' does not work in a service: its containers always hide the kernel's files in /proc and /sys"),
            _ => Parsed<Privileges>.Not($"'{option}' is unknown: use one of no-new-privileges, seccomp:default, seccomp:unconfined, seccomp:FILE, apparmor:unconfined, apparmor:PROFILE, label:disable"),
        };
    }
}
