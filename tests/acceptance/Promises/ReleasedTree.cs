using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Acceptance.Promises;

/// <summary>Finds the stack files of a released commit: in its examples, its manual and its tests.</summary>
internal static partial class ReleasedTree
{
    /// <summary>The guide's other pages add their files to the application of this page.</summary>
    private const string MainPage = "docs/guide/web-app.md";

    /// <summary>Unpacks the commit into the folder. Its files are followed by today's probes.</summary>
    internal static async Task<List<ReleasedFile>> UnpackAsync(string commit, string folder)
    {
        var archive = $"git -C '{Checkout.At("")}' archive {commit} -- . ':!src' ':!*.cs' ':!*/Released/*' | tar -x -C {folder}";
        (await Shell.RunAsync("bash", ["-o", "pipefail", "-c", archive])).Succeeded();
        var names = Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Select(path => Path.GetRelativePath(folder, path))
            .Order(StringComparer.Ordinal).ToList();
        var main = names.Contains(MainPage) ? FromPage(folder, MainPage, [])[^1].Paths : [];
        var probes = Directory.GetFiles(Checkout.At("tests/acceptance/Promises/Probes")).Order(StringComparer.Ordinal);
        return
        [
            .. names.Where(name => StackFile().IsMatch(name)).Select(name => FromFile(folder, name))
                .Where(file => Services().IsMatch(file.Text)),
            .. names.Where(name => Page().IsMatch(name)).SelectMany(name => FromPage(folder, name, main)),
            .. probes.Select(path => new ReleasedFile($"Probes/{Path.GetFileName(path)}", [path]) { IsProbe = true }),
        ];
    }

    /// <summary>A file such as <c>shop.broken.yml</c> is laid over <c>shop.yml</c>.</summary>
    private static ReleasedFile FromFile(string folder, string name)
    {
        var path = Path.Combine(folder, name);
        AddMissingFiles(path);
        var first = Path.Combine(Path.GetDirectoryName(path)!, Path.GetFileName(path).Split('.')[0] + ".yml");
        return new(name, first != path && File.Exists(first) ? [first, path] : [path]);
    }

    /// <summary>Saves the page's blocks beside stand-in sources. A block without an image is laid over the last with one.</summary>
    private static List<ReleasedFile> FromPage(string folder, string page, IReadOnlyList<string> application)
    {
        var files = new List<ReleasedFile>();
        var blocks = Block().Matches(File.ReadAllText(Path.Combine(folder, page))).Select(match => match.Groups["text"].Value);
        foreach (var text in blocks.Where(text => Services().IsMatch(text)).SelectMany(WithAndWithoutMigration))
        {
            var project = Directory.CreateDirectory(Path.Combine(folder, "pages", ReleasedFile.Hash(text))).FullName;
            var path = Path.Combine(project, "stack.yml");
            File.WriteAllText(path, text);
            File.WriteAllText(Path.Combine(project, "Dockerfile"), "FROM busybox:latest\n");
            AddMissingFiles(path);
            var isComplete = Image().IsMatch(text);
            files.Add(new($"{page}#{files.Count + 1}", isComplete ? [path] : [.. application, path]));
            if (isComplete)
                application = [path];
        }

        return files;
    }

    /// <summary>A migration does not run on a paused node, so the services that wait for it exist only if it is a plain job.</summary>
    private static IEnumerable<string> WithAndWithoutMigration(string text) =>
        new[] { text, text.Replace("x-orch: {run: before-deploy}", "deploy: {mode: replicated-job}", StringComparison.Ordinal) }
            .Distinct(StringComparer.Ordinal);

    /// <summary>A file's user makes the data of its secrets and its variables.</summary>
    private static void AddMissingFiles(string path)
    {
        var needed = NeededFile().Matches(File.ReadAllText(path))
            .Select(match => Path.Combine(Path.GetDirectoryName(path)!, match.Groups["name"].Value));
        foreach (var missing in needed.Where(file => !Path.Exists(file)))
            File.WriteAllText(missing, "NAME=value\n");
    }

    /// <summary>Of the parser's golden files, those with mounts and with the keys that Swarm ignores.</summary>
    [GeneratedRegex(
        @"^(examples|tests/(?!unit|acceptance/Promises)).*\.yml$|/Golden/(ignored|host-options|volumes)/stack\.yml$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex StackFile();

    [GeneratedRegex(@"^(README|docs/.*)\.md$", RegexOptions.ExplicitCapture)]
    private static partial Regex Page();

    [GeneratedRegex(@"^```yaml\n(?<text>.*?)^```$", RegexOptions.Multiline | RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex Block();

    [GeneratedRegex(@"^services:|\A# .*\.yml$", RegexOptions.Multiline)]
    private static partial Regex Services();

    [GeneratedRegex(@"\b(image|build): ", RegexOptions.ExplicitCapture)]
    private static partial Regex Image();

    [GeneratedRegex(@"file: (\./)?(?<name>[\w.-]+)", RegexOptions.ExplicitCapture)]
    private static partial Regex NeededFile();
}
