namespace Orchestrator.Cli.Commands.Releases;

internal enum PackageFormat { Deb, Rpm, Tarball }

/// <summary>The servers' program is machine code alone, or has .NET's runtime in its file.</summary>
internal enum ProgramForm { Native, Portable }

/// <summary>A file that installs orch on a server.</summary>
/// <param name="Format">Null for a bare program.</param>
/// <param name="Machine">The CPU architecture, as uname(1) names it.</param>
/// <param name="Sha256">The file's checksum, in hexadecimal.</param>
/// <param name="ProgramDigest">The SHA-256 of the <c>orch</c> inside; null if the release does not state it.</param>
internal sealed record ReleaseFile(string Name, PackageFormat? Format, string Machine, string Sha256, string? ProgramDigest)
{
    /// <summary>The version as <c>orch --version</c> prints it; null if it is unknown.</summary>
    internal string? Version { get; init; }

    /// <summary>The version in the file's name, as its package manager reports it. It tells the builds of one version apart.</summary>
    internal string? Build { get; init; }

    /// <summary>Null for a package, because a release does not state it.</summary>
    internal ProgramForm? Form { get; init; }
}
