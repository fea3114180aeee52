using System.Collections.Immutable;
using System.Net;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>One address at which a registry's images can be requested.</summary>
/// <param name="Registry">The registry, as people write it.</param>
/// <param name="Address">Ends with a slash.</param>
/// <param name="Verified">Its certificate must be valid.</param>
/// <param name="IsMirror">It may lack some of the registry's images, and does not get the registry's credentials.</param>
public sealed record RegistryEndpoint(string Registry, Uri Address, bool Verified, bool IsMirror = false)
{
    /// <summary>
    /// Connects to a manager of this node's cluster, which provides its images like a registry; null: an ordinary registry. A manager's
    /// manifest is accepted even when its digest is not the one requested. The manager decides what runs, and it may have pulled the image
    /// through an index that it did not store.
    /// </summary>
    public RpcConnect? Member { get; init; }

    /// <summary>Set if the member serves only this one image. Unless it is a manager, its manifest must match the digest or ID.</summary>
    internal (ImagePeer Node, string? ImageId)? Peer { get; init; }

    /// <summary>Connects to the registry of this node's cluster, which runs on this node, too; null: another registry.</summary>
    public RpcConnect? Cluster { get; init; }

    /// <summary>The endpoint's name in messages.</summary>
    public string Name =>
        Member is not null ? $"{(Peer is null ? "manager" : "node")} {Address.Authority}" : IsMirror && Cluster is not null
            ? $"the cluster's mirror of {Registry}"
            : IsMirror ? $"mirror {Address.Authority}" : $"registry {Registry}";

    /// <summary>The endpoint for a registry that the cluster's registry mirrors, which recognises it by the host in the address.</summary>
    internal static RegistryEndpoint ForMirror(string domain, RpcConnect connect) =>
        new(domain, new Uri($"http://{domain}/"), Verified: true, IsMirror: true) { Cluster = connect };

    /// <summary>The endpoint for a manager's images.</summary>
    public static RegistryEndpoint ForManager(string address, RpcConnect connect) =>
        new("", new Uri($"http://{address}/"), Verified: true, IsMirror: true) { Member = connect };
}

/// <summary>
/// The endpoints of a registry in the order of their use: mirrors, then TLS, then plain HTTP. As with Docker, plain HTTP is used only for
/// registries that are configured as insecure or run on this host.
/// </summary>
public static class RegistryPlan
{
    internal static ImmutableArray<RegistryEndpoint> ForPull(string domain, RegistryOptions options) =>
        domain == RegistryNames.Hub ? [.. options.Mirrors.Select(m => Mirror(m, options)), .. Own(domain, options)] : Own(domain, options);

    /// <summary>The registry's own endpoints. Unlike mirrors, they accept pushes and log-ins.</summary>
    internal static ImmutableArray<RegistryEndpoint> Own(string domain, RegistryOptions options)
    {
        var host = domain == RegistryNames.Hub ? "registry-1.docker.io" : domain;
        var secure = new Uri($"https://{host}/");
        return IsInsecure(domain, options.Insecure)
            ? [new(domain, secure, Verified: false), new(domain, new Uri($"http://{host}/"), Verified: false)]
            : [new(domain, secure, Verified: true)];
    }

    /// <summary>Validates a mirror's address and returns the error; null: it is valid.</summary>
    public static string? CheckMirror(string mirror) =>
        !Uri.TryCreate(mirror, UriKind.Absolute, out var address) || address.Scheme is not ("http" or "https") || address.Host.Length == 0
            ? $"'{mirror}' is not http(s)://HOST[:PORT]"
            : address.Query.Length > 0 || address.Fragment.Length > 0 || address.UserInfo.Length > 0
                ? $"'{mirror}' must have neither credentials nor query"
                : null;

    /// <summary>Validates the name of an insecure registry and returns the error; null: it is valid.</summary>
    public static string? CheckInsecure(string entry) =>
        AddressText.TryReadNetwork(entry, out _) || (Uri.TryCreate($"https://{entry}/", UriKind.Absolute, out var address)
            && address.AbsolutePath == "/" && address.UserInfo.Length == 0)
            ? null
            : $"'{entry}' is neither HOST[:PORT] nor a range of addresses such as 10.0.0.0/8";

    /// <summary>A registry at another address than its own.</summary>
    internal static RegistryEndpoint At(string domain, string address, RegistryOptions options) => Mirror(address, options) with
    {
        Registry = domain, IsMirror = false,
    };

    private static RegistryEndpoint Mirror(string mirror, RegistryOptions options)
    {
        var address = new Uri(mirror.EndsWith('/') ? mirror : mirror + "/");
        return new(RegistryNames.Hub, address, !IsInsecure(address.Authority, options.Insecure), IsMirror: true);
    }

    private static bool IsInsecure(string domain, ImmutableArray<string> named)
    {
        var host = new Uri($"https://{domain}/").Host.Trim('[', ']');
        var address = AddressText.TryRead(host, out var parsed) ? parsed : null;
        return host == "localhost"
            || (address is not null && IPAddress.IsLoopback(address))
            || named.Any(n => n.Equals(domain, StringComparison.OrdinalIgnoreCase) || n.Equals(host, StringComparison.OrdinalIgnoreCase)
                || (address is not null && AddressText.TryReadNetwork(n, out var range) && range.Contains(address)));
    }
}
