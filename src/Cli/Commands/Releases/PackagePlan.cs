using Orchestrator.Cli.Commands.Nodes.Hosts;

namespace Orchestrator.Cli.Commands.Releases;

/// <summary>Chooses a host's file: in the form in which orch is installed there, else by its package manager, else the tarball.</summary>
/// <param name="File">Null if there is a problem.</param>
/// <param name="Problem">The reason that no file fits, as an error message that follows the host's name.</param>
/// <param name="IsRunning">The host's daemon runs the file's program already, so there is nothing to install.</param>
internal sealed record PackagePlan(ReleaseFile? File, string? Problem, bool IsRunning)
{
    internal static PackagePlan Create(IReadOnlyList<ReleaseFile> files, RemoteHostFacts host)
    {
        var forMachine = files.Where(f => f.Machine == host.Machine).ToList();
        if (forMachine.Count == 0)
            return Refuse(files is [{ Format: null } program]
                ? $"its CPU is {host.Machine}, but this orch is for {program.Machine}: "
                    + $"specify a release with --release, or a binary for {host.Machine} with --program. "
                    + "A clone of orch builds the programs for x86-64 and arm64 with 'dotnet publish src/Client -o build/bin'"
                : $"its CPU is {host.Machine}, but the release has packages only for "
                    + string.Join(" and ", files.Select(f => f.Machine).Distinct()));

        var isInstalled = host.Version is not null;
        var wanted = host.Package ?? (isInstalled ? null : host.PackageManager) ?? PackageFormat.Tarball;
        var file = forMachine.Find(f => f.Format == wanted)
            ?? (host.Package is null ? forMachine.Find(f => f.Format is PackageFormat.Tarball or null) : null);
        if (file is not null)
            return new(file, null, Runs(host, file));

        // A program that runs already needs no package.
        if (forMachine.Find(f => f.ProgramDigest is not null && Runs(host, f)) is { } same)
            return new(same, null, IsRunning: true);
        return Refuse(
            forMachine is [{ Format: null }]
                ? $"orch is installed there from its {Describe(wanted)}, which a plain binary cannot replace: use --release"
            : isInstalled ? $"orch is installed there from its {Describe(wanted)}, but the release has none for {host.Machine}"
            : $"the release has no {Describe(wanted)} for {host.Machine}");
    }

    /// <summary>
    /// Two builds can have one version. Without the program's digest, the whole version decides: that of the package, or
    /// that which the tarball's installation has recorded.
    /// </summary>
    private static bool Runs(RemoteHostFacts host, ReleaseFile file) => host.Active && !host.IsUnfinished
        && (file.ProgramDigest is { } digest ? digest == host.Digest : file.Build == host.Build && !host.IsRestartPending);

    private static PackagePlan Refuse(string problem) => new(null, problem, IsRunning: false);

    private static string Describe(PackageFormat format) =>
        format switch { PackageFormat.Deb => "Debian package", PackageFormat.Rpm => "RPM", _ => "tarball" };
}
