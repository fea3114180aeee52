using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Hosting;

/// <summary>The variables that a child may have of this process. The others may hold credentials, such as the journal's password.</summary>
public static class ChildEnvironment
{
    /// <summary>A name that ends in an underscore is a prefix.</summary>
    private static readonly string[] Basic =
        ["PATH", "HOME", "TMPDIR", "TZ", "LANG", "LANGUAGE", "LC_", "LD_LIBRARY_PATH", "DOTNET_", "OPENSSL_", "SSL_CERT_"];

    private static readonly string[] Proxies =
        ["HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "NO_PROXY", "CURL_CA_BUNDLE", "GIT_SSL_CAINFO", "GIT_SSL_CAPATH"];

    /// <summary>The locations of programs, libraries and certificates, the locale, and the named variables.</summary>
    public static Dictionary<string, string> Create(params string[] also) => Environment.GetEnvironmentVariables().Keys.Cast<string>()
        .Where(name => Basic.Concat(also).Any(allowed => Matches(name, allowed)))
        .ToDictionary(name => name, name => Environment.GetEnvironmentVariable(name) ?? "", StringComparer.Ordinal);

    /// <summary>For a child that calls servers. A proxy's URL may hold a password, so no other child gets it.</summary>
    public static Dictionary<string, string> CreateWithProxies() => Create(Proxies);

    /// <summary>Null if the program is not installed. Relative folders do not count: a child may work in a folder of a user's.</summary>
    /// <param name="path">The folders, as in <c>PATH</c>; null: this process's <c>PATH</c>.</param>
    public static string? FindProgram(string name, string? path = null) =>
        (path ?? Environment.GetEnvironmentVariable("PATH") ?? SearchPath.Default).Split(Path.PathSeparator)
            .Where(Path.IsPathFullyQualified)
            .Select(folder => Path.Combine(folder, OperatingSystem.IsWindows() ? name + ".exe" : name)).FirstOrDefault(File.Exists);

    private static bool Matches(string name, string allowed) => allowed.EndsWith('_')
        ? name.StartsWith(allowed, StringComparison.Ordinal)
        : name.Equals(allowed, StringComparison.OrdinalIgnoreCase);
}
