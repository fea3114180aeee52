namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>A fixture that a released version wrote: the files in <c>Released/VERSION</c>, made by <c>make-fixtures</c>.</summary>
internal sealed class ReleasedFixture(string version)
{
    /// <summary>The address that the fixture's manager advertises.</summary>
    internal const string Address = "192.0.2.1";

    internal const string Passphrase = "the fixture's passphrase";
    internal const string DataRoot = "data-root.tar.gz";
    internal const string Backup = "swarm.orch-backup";
    internal const string Image = "image.tar.gz";

    private static readonly string Released = Checkout.At("tests/integration/Compatibility/Released");
    private static readonly Version Release12 = new(0, 12, 0), Release13 = new(0, 13, 0);
    private static readonly Version Release14 = new(0, 14, 0), Release15 = new(0, 15, 0);

    /// <summary>The versions whose fixtures have the file.</summary>
    internal static TheoryData<string> Versions(string file) =>
    [
        .. Directory.GetDirectories(Released).Where(directory => File.Exists(Path.Combine(directory, file)))
            .Select(directory => Path.GetFileName(directory)).Order(StringComparer.Ordinal),
    ];

    /// <summary>The cluster has the content of <c>deploys.sh</c> and <c>books.sh</c>.</summary>
    internal bool HasDeploys => Version.Parse(version) >= Release12;

    /// <summary>The cluster has the content of <c>mounts.sh</c> and <c>records.sh</c>.</summary>
    internal bool HasMounts => Version.Parse(version) >= Release13;

    /// <summary>The cluster has the content of <c>sources.sh</c>, and knows which of a folder's files Git tracks.</summary>
    internal bool HasMountRecords => Version.Parse(version) >= Release14;

    /// <summary>The cluster has the content of <c>failover.sh</c> and <c>previews.sh</c>.</summary>
    internal bool HasFailoverAndPreview => Version.Parse(version) >= Release14;

    /// <summary>The cluster has the content of <c>media.sh</c> and <c>takeover.sh</c>.</summary>
    internal bool HasMediaAndTakeover => Version.Parse(version) >= Release15;

    internal bool HasImagesInBackup => Version.Parse(version) >= Release12;

    internal string At(string file) => Path.Combine(Released, version, file);

    /// <summary>The id that the released version gave to an object.</summary>
    internal string Id(string kind) => File.ReadLines(At("ids.txt")).Select(line => line.Split(' ')).Single(words => words[0] == kind)[1];

    /// <summary>Starts a host with the fixture's address and an empty data root.</summary>
    internal static Task<OrchHost> StartEmptyHostAsync() => OrchHost.StartAsync(prepare: AddAddressAsync);

    /// <summary>Starts a host with the fixture's address and a copy of its data root.</summary>
    internal Task<OrchHost> StartHostAsync() => OrchHost.StartAsync(prepare: async host =>
    {
        await AddAddressAsync(host);
        await UnpackAsync(DataRoot, $"{host.Root}/data");
    });

    internal async Task UnpackAsync(string archive, string folder)
    {
        Directory.CreateDirectory(folder);
        (await Shell.RunAsync("tar", ["-C", folder, "--xattrs", "--xattrs-include=trusted.*", "--numeric-owner", "-xzf", At(archive)]))
            .Succeeded();
    }

    private static async Task AddAddressAsync(OrchHost host) =>
        (await host.InsideAsync("ip", "address", "add", $"{Address}/24", "dev", "up0")).Succeeded();
}
