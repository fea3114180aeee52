using System.Text;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Tests.Unit.Cli.Commands;

namespace Orchestrator.Tests.Unit.Cli.Compose;

/// <summary>Stack files as editors of other systems save them, and as web pages and word processors give them.</summary>
public sealed class SavedFilesTests
{
    private const string Stack = "services:\n  web:\n    image: web:1\n    environment:\n      PASSWORD: \"Größe 😀\"\n";

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void A_file_with_a_byte_order_mark_and_CRLF_reads_like_a_clean_one(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        var result = Read([.. encoding.GetPreamble(), .. encoding.GetBytes(Stack.ReplaceLineEndings("\r\n"))]);
        Assert.Equal("Größe 😀", result.File!.Services[0].Environment["PASSWORD"]);
    }

    [Fact]
    public void A_file_in_another_encoding_is_refused_by_name() =>
        Assert.Matches("^stack.yml:.* UTF-8", Problem(Encoding.Latin1.GetBytes(Stack)));

    [Fact]
    public void The_same_holds_for_files_of_variables()
    {
        var result = Read(Encoding.UTF8.GetBytes("services: {web: {image: x, env_file: web.env}}"),
            path => path == "/stack/web.env" ? [.. "A=1\nB=caf"u8, 0xE9] : null);
        Assert.Matches("^web.env:.* UTF-8", Assert.Single(result.Problems).ToString());
    }

    [Fact]
    public void The_variables_of_such_a_file_are_not_reported_as_missing()
    {
        var result = Read(Encoding.UTF8.GetBytes("services: {web: {image: '${A:?}', command: $B}}"),
            path => path == "/stack/.env" ? [.. "A=x\nB=caf"u8, 0xE9] : null);
        Assert.Equal((".env", 0), (Assert.Single(result.Problems).Where, result.Warnings.Count));
    }

    [Theory]
    [InlineData("--env-file")]
    [InlineData("--label-file")]
    public async Task And_for_those_that_flags_name(string flag)
    {
        var folder = Directory.CreateTempSubdirectory("orch-flag-").FullName;
        try
        {
            await File.WriteAllBytesAsync(Path.Combine(folder, "mine"), [.. "A=1\nB=caf"u8, 0xE9], TestContext.Current.CancellationToken);
            var ran = await Run.OrchAsync(["-H", "unix:///nowhere", "create", flag, "mine", "busybox"], folder);
            Assert.Matches($"{flag}: mine:.* UTF-8", ran.Error);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact]
    public void A_variable_of_the_shell_in_another_encoding_is_refused_if_it_is_used()
    {
        var shell = new Dictionary<string, string> { ["L"] = "Gr\uFFFDn", ["UNUSED"] = "\uFFFD" };
        var result = Read(Encoding.UTF8.GetBytes("services: {web: {image: x, environment: [P=$L, L]}}"), shell: shell);
        Assert.StartsWith("$L:1:3: the variable is not UTF-8", Assert.Single(result.Problems).ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("environment: [A=“b”]")]
    [InlineData("command: sh -c “echo hi”")]
    public void A_typographic_quote_inside_a_value_gives_a_warning(string line) => Assert.Contains(
        "U+201C", Assert.Single(Read(Encoding.UTF8.GetBytes($"services:\n  web:\n    image: x\n    {line}\n")).Warnings),
        StringComparison.Ordinal);

    [Fact]
    public void A_file_beyond_the_limit_is_refused() =>
        Assert.Equal("stack.yml: the file is longer than 4 MiB", Problem(new byte[FileText.MaxBytes + 1]));

    [Theory]
    [InlineData("services:\n  web:\n\u00A0   image: x\n", "line 3, column 1 contains a non-breaking space (U+00A0): type a plain space")]
    [InlineData("version:\u00A0'3'\n\n# the shop\nservices:\n  web:\n    image: x\n",
        "line 1, column 9 contains a non-breaking space (U+00A0): type a plain space")]
    [InlineData("services:\n  web:\n    image:\u00A0x\n", "line 3, column 11 contains a non-breaking space (U+00A0): type a plain space")]
    [InlineData(
        "services:\n  web:\n    image: x\n    ports: [“80:80”]\n",
        "line 4, column 13 contains the typographic quote “ (U+201C): type \"")]
    [InlineData("services:\n  web:\n    image: x\n    stop_grace_period: 10\u200Bs\n",
        "line 4, column 26 contains an invisible zero-width space (U+200B): remove it")]
    [InlineData("services:\n  web:\n    imаge: x\n", "line 3, column 7 contains the Cyrillic letter а (U+0430): type a")]
    [InlineData("services:\n  web:\n    image: x\n    command: –v\n    ports: [80–81]\n",
        "line 5, column 15 contains the typographic dash – (U+2013): type -")]
    public void A_character_that_nobody_sees_is_named_with_its_place(string text, string cause) =>
        Assert.Contains(Read(Encoding.UTF8.GetBytes(text)).Problems, p => p.Message.EndsWith(cause, StringComparison.Ordinal));

    [Theory]
    [InlineData("services:\n  web:\n\timage: x\n", "stack.yml:3:1")]
    [InlineData("services:\n  web:\n  \timage: x\n", "stack.yml:3:3")]
    [InlineData("services:\n\tweb:\n\t\timage: x\n", "stack.yml:2:1")]
    public void A_tab_is_named_with_its_place(string text, string location) =>
        Assert.Equal($"{location}: the line is indented with a tab: YAML allows only spaces", Problem(Encoding.UTF8.GetBytes(text)));

    [Fact]
    public void Letters_of_other_scripts_are_no_mistake_in_a_value()
    {
        var result = Read("services: {web: {image: x, environment: {A: “Привет” – „мир“, B: 'naïve\u00A0café'}}}"u8.ToArray());
        Assert.Equal(
            ("“Привет” – „мир“", "naïve\u00A0café"), (result.File!.Services[0].Environment["A"], result.File.Services[0].Environment["B"]));
    }

    [Theory]
    [InlineData("hello\u00A0world", "a non-breaking space (U+00A0): type a plain space")]
    [InlineData("“hello”", "the typographic quote “ (U+201C): type \"")]
    [InlineData("it’s – here", null)]
    [InlineData("5\u00A0€", null)]
    public void A_value_that_probably_holds_one_by_mistake_is_taken_with_a_warning(string value, string? slip)
    {
        var result = Read(Encoding.UTF8.GetBytes($"services: {{web: {{image: x, env_file: my.env, labels: {{A: {value}}}}}}}"),
            path => path == "/stack/my.env" ? Encoding.UTF8.GetBytes($"# old\rA={value}\r") : null);
        Assert.Equal((value, value), (result.File!.Services[0].Environment["A"], result.File.Services[0].Labels["A"]));
        string[] locations = slip is null ? [] : [$"stack.yml: line 1, column {58 + value.IndexOfAny(['\u00A0', '“'])}",
            $"my.env: line 2, column {3 + value.IndexOfAny(['\u00A0', '“'])}"];
        Assert.Equal(locations.Select(p => $"{p} contains {slip}, or put the value in quotes if you mean it"), result.Warnings);
    }

    [Fact]
    public void A_file_that_spells_out_too_much_is_refused()
    {
        var bomb = new StringBuilder("x0: &a0 [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]\n");
        for (var i = 1; i < 30; i++)
            bomb.Append(System.Globalization.CultureInfo.InvariantCulture,
                $"x{i}: &a{i} [{string.Join(", ", Enumerable.Repeat($"*a{i - 1}", 10))}]\n");
        Assert.Contains("more than 50000 values up to here, counting every use of its aliases",
            Problem(Encoding.UTF8.GetBytes(bomb.ToString())), StringComparison.Ordinal);
        foreach (var deep in (string[])[new string('[', 100_000), "a: " + string.Concat(Enumerable.Repeat("{b: ", 100_000)),
            string.Concat(Enumerable.Repeat("- ", 100_000))])
            Assert.Contains(
                "mappings and lists are nested more than 100 levels deep", Problem(Encoding.UTF8.GetBytes(deep)), StringComparison.Ordinal);
        Assert.Contains("variables are nested more than 20 ",
            Problem(Encoding.UTF8.GetBytes($"services: {{web: {{image: '{string.Concat(Enumerable.Repeat("${A:-", 100_000))}'}}}}")),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Lines_that_continue_a_value_are_found_whatever_stands_around_them()
    {
        const string Text = """
            services:
              web:
                image: x
                command:
                - |
                  echo "[never closed'
                labels:
                  # a comment with [
                  - 'it''s
            one'
                  - !!str "two \\"
                  - "thr\"ee
            [" # {
                hostname: don't [care
                environment: {"A":"b [", C: 'd"', # ] goes on
            E: f
            }
                user: >-
                  'me
            """;
        var web = Read(Encoding.UTF8.GetBytes(Text)).File!.Services[0];
        Assert.Equal(["echo \"[never closed'\n"], web.Container.Args);
        Assert.Equal(["it's one", "thr\"ee [", "two \\"], web.Labels.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(("b [", "d\"", "f"), (web.Environment["A"], web.Environment["C"], web.Environment["E"]));
        Assert.Equal(("don't [care", "'me"), (web.Container.Hostname, web.Container.User));
    }

    private static string Problem(byte[] text) => Assert.Single(Read(text).Problems).ToString();

    private static ComposeResult Read(
        byte[] text, Func<string, byte[]?>? files = null, Dictionary<string, string>? shell = null) => ComposeReader.Read(new ComposeInputs
    {
        Files = [new ComposeText("stack.yml", text, "/stack/stack.yml")],
        Folder = "/stack",
        Environment = shell ?? [],
        ReadFile = files ?? (static _ => null),
    });
}
