using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>The gate's fixed set follows the tests that exist. xunit would pass over a name that matches nothing.</summary>
public sealed partial class GateTests
{
    private static readonly ILookup<string, string> Words = QuickTableTests.Read("gate.txt")
        .SelectMany(row => row.Skip(1).Select(word => (Kind: row[0], Word: word))).ToLookup(one => one.Kind, one => one.Word);

    private static readonly string Acceptance = Checkout.At("tests/acceptance");

    /// <summary>Each is FOLDER.CLASS.METHOD.</summary>
    private static readonly string[] Tests =
    [
        .. from file in Directory.EnumerateFiles(Acceptance, "*Tests.cs", SearchOption.AllDirectories)
           let type = Path.GetRelativePath(Acceptance, file)[..^".cs".Length].Replace('/', '.')
           from method in Method().Matches(File.ReadAllText(file))
           select $"{type}.{method.Groups["name"].Value}",
    ];

    [Fact]
    public void Every_subject_has_a_test_in_the_gate() => Assert.Empty(Tests.Select(Subject).Except(Words["test"].Select(Subject)));

    /// <summary>xunit takes a wildcard only at the end of these names.</summary>
    [Fact]
    public void Every_listed_test_exists() => Assert.All(Words["test"], pattern =>
    {
        Assert.DoesNotContain('*', pattern.TrimEnd('*'));
        Assert.Contains(Tests, test => FileSystemName.MatchesSimpleExpression(pattern, test, ignoreCase: false));
    });

    [Fact]
    public void Every_slow_class_exists() =>
        Assert.All(Words["slow"], name => Assert.True(File.Exists(Checkout.At($"tests/integration/{name.Replace('.', '/')}.cs"))));

    [Fact]
    public void Every_line_has_a_known_kind() =>
        Assert.Empty(Words.Select(kind => kind.Key).Except(["test", "size", "fetch", "unused", "slow"]));

    private static string Subject(string test) => test.Split('.')[0];

    [GeneratedRegex(@"public (async )?(Task|void) (?<name>\w+)\(", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Method();
}
