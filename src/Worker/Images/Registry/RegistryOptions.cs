using System.Collections.Immutable;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>The operator's settings for registries.</summary>
public sealed record RegistryOptions
{
    /// <summary>
    /// Registries (<c>host</c>, <c>host:port</c>, or a range of addresses) whose certificate is not checked and which may use plain HTTP.
    /// </summary>
    public ImmutableArray<string> Insecure { get; init; } = [];

    /// <summary>Mirrors that are asked first for Docker Hub's images, each <c>http(s)://host[:port][/path]</c>.</summary>
    public ImmutableArray<string> Mirrors { get; init; } = [];

    /// <summary>The maximum number of concurrent layer downloads, for all pulls together.</summary>
    public int MaxDownloads { get; init; } = 3;

    /// <summary>The maximum number of concurrent layer uploads of a push.</summary>
    public int MaxUploads { get; init; } = 5;

    /// <summary>The number of attempts in a row without progress after which a transfer fails.</summary>
    public int Attempts { get; init; } = 5;

    /// <summary>
    /// Folders with one folder for each registry, which contains CAs (<c>*.crt</c>) and client certificates (<c>*.cert</c> with
    /// <c>*.key</c>). The first that has a folder for the registry is used.
    /// </summary>
    public ImmutableArray<string> CertificateRoots { get; init; } = ["/etc/orch/certs.d", "/etc/docker/certs.d"];

    /// <summary>
    /// The folder with the keys that sign images: <c>REGISTRY/PATH/*.pub</c>. Images below a folder with keys need a signature.
    /// </summary>
    public string TrustRoot { get; init; } = "/etc/orch/trust.d";
}
