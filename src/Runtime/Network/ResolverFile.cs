using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Runtime.Network;

/// <summary>The content of a resolv.conf(5).</summary>
public sealed record ResolverFile
{
    private const string Dots = "ndots:";

    /// <summary>The path of the file on a host.</summary>
    public const string HostPath = "/etc/resolv.conf";

    public ImmutableArray<IPAddress> Servers { get; init; } = [];

    public ImmutableArray<string> Search { get; init; } = [];

    public ImmutableArray<string> Options { get; init; } = [];

    /// <summary>Reads a file. One that does not exist is empty.</summary>
    public static ResolverFile Read(string path = HostPath) => File.Exists(path) ? Parse(File.ReadAllText(path)) : new();

    /// <summary>Lines that cannot be read are skipped, as resolvers do.</summary>
    public static ResolverFile Parse(string text)
    {
        var file = new ResolverFile();
        foreach (var line in text.Split('\n'))
        {
            file = line.Split((char[])[' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries) switch
            {
                ["nameserver", var server, ..] when AddressText.TryRead(server, out var address) =>
                    file with { Servers = file.Servers.Add(address) },
                ["search" or "domain", _, ..] and [_, .. var names] => file with { Search = [.. names] }, // the last one counts
                ["options", .. var options] => file with { Options = file.Options.AddRange(options) },
                _ => file,
            };
        }

        return file;
    }

    /// <summary>Replaces what a container asks for. An empty list keeps the host's; the search domain <c>.</c> stands for none.</summary>
    public ResolverFile With(IEnumerable<IPAddress> servers, IReadOnlyCollection<string> search, IReadOnlyCollection<string> options) =>
        new()
    {
        Servers = servers.ToImmutableArray() is { Length: > 0 } asked ? asked : Servers,
        Search = search.Count > 0 ? [.. search.Where(name => name != ".")] : Search,
        Options = options.Count > 0 ? [.. options] : Options,
    };

    /// <summary>
    /// The file of a container whose names this host's resolver answers. It looks up every name as it stands first, unless the options have
    /// another number of dots.
    /// </summary>
    public ResolverFile WithResolver(IPAddress resolver)
    {
        var options = Options.RemoveAll(
            option => IsDots(option) && !int.TryParse(option[Dots.Length..], NumberStyles.None, CultureInfo.InvariantCulture, out _));
        return this with { Servers = [resolver], Options = options.Any(IsDots) ? options : options.Add(Dots + "0") };
    }

    public override string ToString() =>
        string.Concat(Servers.Select(server => $"nameserver {server}\n"))
        + (Search.IsEmpty ? "" : $"search {string.Join(' ', Search)}\n")
        + (Options.IsEmpty ? "" : $"options {string.Join(' ', Options)}\n");

    private static bool IsDots(string option) => option.StartsWith(Dots, StringComparison.Ordinal);
}
