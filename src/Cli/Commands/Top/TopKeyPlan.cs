using System.Collections.Immutable;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>The content of the screen when a key was pressed.</summary>
/// <param name="Tables">The tables of the page.</param>
/// <param name="Height">Lines for content.</param>
/// <param name="Hidden">The number of log lines above the screen when it shows the newest.</param>
internal sealed record TopViewport(ImmutableArray<TopTable> Tables, int Height, int Hidden)
{
    internal IEnumerable<TopRow> Rows => Tables.SelectMany(t => t.Rows);
}

/// <summary>Decides how a key press changes the view.</summary>
internal static class TopKeyPlan
{
    private const int MaxFilterLength = 60;

    internal static TopView Press(TopView view, TopKey key, TopViewport shown) => key switch
    {
        { Name: KeyName.Interrupt } => view with { IsOver = true },
        { Name: KeyName.Escape } => Leave(view),
        { Name: KeyName.Up or KeyName.Down or KeyName.PageUp or KeyName.PageDown or KeyName.Home or KeyName.End } =>
            Move(view, Distance(key.Name, shown), shown),
        _ when view.IsTyping => Type(view, key),
        { Name: KeyName.Tab } => Jump(view, shown, 1),
        { Name: KeyName.BackTab } => Jump(view, shown, -1),
        { Name: KeyName.Enter } => Open(view, shown),
        { Name: KeyName.Letter, Text: var letter } => Command(view, letter, shown),
        _ => view,
    };

    /// <summary>The index of the selected row among all rows.</summary>
    internal static int SelectedIndex(TopView view, ImmutableArray<TopRow> rows)
    {
        for (var i = 0; view.Selected is not null && i < rows.Length; i++)
        {
            if (rows[i].Key == view.Selected)
                return i;
        }

        return Math.Clamp(view.SelectedIndex, 0, Math.Max(0, rows.Length - 1));
    }

    private static TopView Command(TopView view, string letter, TopViewport shown) => letter switch
    {
        "q" => view with { IsOver = true },
        "k" => Move(view, -1, shown),
        "j" => Move(view, 1, shown),
        "/" when view.Page != TopPage.Help => view with { IsTyping = true },
        "s" when view.Page is TopPage.Cluster or TopPage.Tasks =>
            view with { Order = view.Order == TopOrder.Changed ? TopOrder.State : view.Order + 1 },
        "l" when Selected(view, shown) is { Kind: not SubjectKind.Node } subject => Go(view, TopPage.Logs, subject),
        "?" or "h" when view.Page != TopPage.Help => Go(view, TopPage.Help, null),
        _ => view,
    };

    private static TopView Type(TopView view, TopKey key) => key switch
    {
        { Name: KeyName.Enter } => view with { IsTyping = false },
        { Name: KeyName.Erase } =>
            view with { Filter = view.Filter.Length == 0 ? "" : view.Filter[..^(char.IsLowSurrogate(view.Filter[^1]) ? 2 : 1)] },
        { Name: KeyName.Letter } when view.Filter.Length < MaxFilterLength =>
            view with { Filter = view.Filter + key.Text, Below = 0, SelectedIndex = 0 },
        _ => view,
    };

    private static TopView Leave(TopView view) => view.IsTyping || view.Filter.Length > 0
        ? view with { IsTyping = false, Filter = "" }
        : view.Back ?? view;

    private static TopView Open(TopView view, TopViewport shown) => Selected(view, shown) switch
    {
        null => view,
        { Kind: SubjectKind.Task } task => Go(view, TopPage.Logs, task),
        var subject => Go(view, TopPage.Tasks, subject),
    };

    private static TopView Go(TopView from, TopPage page, Subject? subject) =>
        new() { Page = page, Subject = subject, Back = from, Order = from.Order };

    private static Subject? Selected(TopView view, TopViewport shown) =>
        shown.Rows.ToImmutableArray() is { Length: > 0 } rows ? rows[SelectedIndex(view, rows)].Subject : null;

    private static int Distance(KeyName key, TopViewport shown) => key switch
    {
        KeyName.Up => -1,
        KeyName.Down => 1,
        KeyName.PageUp => -shown.Height,
        KeyName.PageDown => shown.Height,
        KeyName.Home => -int.MaxValue / 2,
        _ => int.MaxValue / 2,
    };

    private static TopView Move(TopView view, int by, TopViewport shown)
    {
        if (view.Page == TopPage.Logs)
            return view with { Below = Math.Clamp(view.Below - by, 0, shown.Hidden) };
        var rows = shown.Rows.ToImmutableArray();
        return rows.IsEmpty ? view : Select(view, rows, Math.Clamp(SelectedIndex(view, rows) + by, 0, rows.Length - 1));
    }

    /// <summary>Selects the first row of another table. Tables without rows are passed over.</summary>
    private static TopView Jump(TopView view, TopViewport shown, int by)
    {
        var rows = shown.Rows.ToImmutableArray();
        var starts = new List<int>();
        var first = 0;
        foreach (var table in shown.Tables)
        {
            if (!table.Rows.IsEmpty)
                starts.Add(first);
            first += table.Rows.Length;
        }

        if (starts.Count == 0)
            return view;
        var now = starts.FindLastIndex(s => s <= SelectedIndex(view, rows));
        return Select(view, rows, starts[(now + by + starts.Count) % starts.Count]);
    }

    private static TopView Select(TopView view, ImmutableArray<TopRow> rows, int index) =>
        view with { Selected = rows[index].Key, SelectedIndex = index };
}
