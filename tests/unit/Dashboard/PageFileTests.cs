using System.Text.RegularExpressions;
using Orchestrator.Dashboard;

namespace Orchestrator.Tests.Unit.Dashboard;

public sealed partial class PageFileTests
{
    private const int MaxBytes = 400 << 10;

    private static readonly string Folder = Checkout.At("src/Dashboard/Web");

    private static IEnumerable<string> Files => Directory.EnumerateFiles(Folder, "*", SearchOption.AllDirectories);

    [Fact]
    public void All_pages_together_are_small_on_the_wire()
    {
        var own = typeof(DashboardServer).Assembly;
        var sizes = Files.Select(file =>
        {
            using var packed = own.GetManifestResourceStream(Path.GetRelativePath(Folder, file));
            Assert.NotNull(packed);
            return packed.Length;
        }).ToList();

        Assert.InRange(sizes.Sum(), 1, MaxBytes);
    }

    /// <summary>The policy would stop it in the browser, but only there.</summary>
    [Fact]
    public void No_page_has_inline_code_or_reads_text_as_HTML() => Assert.Equal("", string.Join('\n',
        from file in Files
        from Match found in Forbidden().Matches(File.ReadAllText(file))
        select $"{Path.GetRelativePath(Folder, file)}: {found.Value}"));

    [Fact]
    public void Every_value_in_a_command_is_quoted()
    {
        var commands = Files.SelectMany(file => Command().Matches(File.ReadAllText(file))).Select(found => found.Value).ToList();

        Assert.Contains(commands, command => command.Contains("nslookup", StringComparison.Ordinal));
        Assert.DoesNotContain(commands, Unquoted().IsMatch);
    }

    [Fact]
    public void No_modules_import_each_other_in_a_cycle()
    {
        var imports = Files.Where(file => file.EndsWith(".js", StringComparison.Ordinal)).ToDictionary(
            file => file,
            file => Import().Matches(File.ReadAllText(file))
                .Select(found => Path.GetFullPath(found.Groups["path"].Value, Path.GetDirectoryName(file)!)).ToList());
        Assert.Contains($"{Folder}/pages/service.js", imports[$"{Folder}/main.js"]);

        // A topological sort leaves the modules of a cycle, and those that import them.
        while (imports.Keys.FirstOrDefault(file => !imports[file].Exists(imports.ContainsKey)) is { } leaf)
            imports.Remove(leaf);
        Assert.Empty(imports.Keys);
    }

    [Fact]
    public void Every_file_that_the_first_page_links_exists() => Assert.DoesNotContain(
        Linked().Matches(File.ReadAllText($"{Folder}/index.html")).Select(found => found.Groups["path"].Value).DefaultIfEmpty("none"),
        path => !File.Exists($"{Folder}/{path}"));

    [GeneratedRegex("\"/web/(?<path>[^\"]+)\"", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Linked();

    [GeneratedRegex(@"\b(from |import\(?) ?'(?<path>\.[^']+)'", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Import();

    [GeneratedRegex("`orch [^`]*`", RegexOptions.CultureInvariant)]
    private static partial Regex Command();

    /// <summary>A placeholder that neither quotes its value nor chooses between two literals.</summary>
    [GeneratedRegex(@"\$\{(?!quote\(|[\w.]+ \? '[^']*' : '[^']*'\})", RegexOptions.CultureInvariant)]
    private static partial Regex Unquoted();

    [GeneratedRegex(@"innerHTML|outerHTML|insertAdjacentHTML|document\.write|\beval\(|new Function|<style|<script(?![^>]*\bsrc=)| style=""",
        RegexOptions.CultureInvariant)]
    private static partial Regex Forbidden();
}
